import { counted } from '../../../src/model/values/counted.ts';
import { Failure } from '../../terminal/failure.ts';
import type { RunSpec } from './records.ts';

/** The reason of the pause. It must stay shorter than the timestamp whose room it may have to take. */
export const JOURNAL_FULL = 'the journal is full';

/** A write does not fit into the journal's ConfigMap, and has changed nothing. */
export class JournalFull extends Failure {
  readonly maxMoves: number;

  constructor(runSpec: Pick<RunSpec, 'slots'>) {
    const maxMoves = fewerMoves(runSpec);
    super(
      `${JOURNAL_FULL}: its ConfigMap holds 1 MiB. Plan at most ${counted(maxMoves, 'moves')} (--max-moves)`,
    );
    this.maxMoves = maxMoves;
  }
}

/** The limit on moves to try after a plan that did not fit. */
export function fewerMoves({ slots }: Pick<RunSpec, 'slots'>): number {
  return Math.max(1, Math.floor(slots.reduce((sum, { moves }) => sum + moves.length, 0) / 2));
}

/** A `catch` handler for a write that must not keep a run from ending. */
export function throwUnlessFull(error: unknown): undefined {
  if (!(error instanceof JournalFull)) throw error;
}

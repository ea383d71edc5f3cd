import { type TimeoutValues, timeoutsOf } from '../between/run-policy.ts';
import { Kube } from '../cluster/kube.ts';
import { CONNECTION_FLAGS } from '../cluster/source.ts';
import { Failure } from '../terminal/failure.ts';
import { wholeNumber } from '../terminal/question-arguments.ts';
import { colour, type Terminal } from '../terminal/terminal.ts';
import { Gatekeeper, type GateWishes } from './act/gatekeeper.ts';
import type { RunContext, Timeouts } from './context.ts';
import { Journal } from './journal/journal.ts';
import { Interrupted, Lease, LeaseLost } from './journal/lease.ts';
import { Paused } from './journal/paused.ts';
import { DRAIN_TIMEOUT_S } from './reconcile.ts';
import { Run } from './run.ts';
import { throughOutages } from './wait/api-outage.ts';

/** What commands that change the cluster have in common. */

export const EXECUTION_HELP = `  --slots N            pause after N slots
  --step               ask for confirmation before each slot
  --ready-timeout S    seconds for a new pod or node to become Ready (600)
  --eviction-timeout S seconds that a disruption budget may block an eviction (300)
  --drain-timeout S    seconds to wait for Jobs, rollouts and budgets before skipping their nodes (${DRAIN_TIMEOUT_S})
  --adopt              move by adoption even where pods could be gated
  --unguarded          gate pods even if no sweeper is running
  --take-over          do not wait for a crashed client's lease to expire
  --kubeconfig FILE, --context NAME  as in kubectl`;

export const EXECUTION_FLAGS = {
  ...CONNECTION_FLAGS,
  slots: { type: 'string' },
  step: { type: 'boolean' },
  'ready-timeout': { type: 'string' },
  'eviction-timeout': { type: 'string' },
  'drain-timeout': { type: 'string' },
  adopt: { type: 'boolean' },
  unguarded: { type: 'boolean' },
  'take-over': { type: 'boolean' },
} as const;

export interface ExecutionValues extends GateWishes, TimeoutValues {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly slots?: string | undefined;
  readonly step?: boolean | undefined;
  readonly 'take-over'?: boolean | undefined;
}

const DEFAULT_TIMEOUTS: Timeouts = { ready: 600_000, eviction: 300_000, drain: 1000 * DRAIN_TIMEOUT_S };
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** A renewal that takes longer is tried again. */
const RENEWAL_MS = 10_000;

/**
 * Holds the lease while it works, and says how it ended. Work that an API server interrupts which does not answer is done anew once it is back.
 * @param begin the journal of the run, once the lease is ours
 */
export async function execute(
  values: ExecutionValues,
  terminal: Terminal,
  begin: (kube: Kube, lease: Lease) => Promise<Journal>,
  work: (run: Run, context: RunContext) => Promise<void>,
): Promise<0 | 1> {
  const slots = wholeNumber('--slots', values.slots);
  const timeouts = timeoutsOf(values);
  if (!values['take-over']) await Lease.awaitExpiry(new Kube(values), terminal.say);
  const lease = await Lease.take(new Kube(values, { timeout: RENEWAL_MS }), values['take-over'] ?? false);
  const kube = new Kube(values, { fence: () => lease.assertHeld() });
  const interrupt = () => {
    terminal.say('Interrupted: releasing gated pods');
    lease.interrupt();
  };
  // A second time ends it at once.
  for (const signal of SIGNALS) process.once(signal, interrupt);
  let journal: Journal | undefined;
  try {
    const begun = await begin(kube, lease);
    journal = begun;
    const { terms } = begun.commission;
    const patience = { ...DEFAULT_TIMEOUTS, ...terms?.timeouts, ...timeouts };
    const gatekeeper = await Gatekeeper.of(kube, { ...values, adopt: values.adopt ?? terms?.adopt });
    const { say } = terminal;
    const ask = values.step ? terminal.confirm : undefined;
    let shortfall: string | undefined;
    await throughOutages(lease, say, async (isAgain) => {
      shortfall = journal?.progress.shortfall;
      // What was written last may not have been answered.
      journal = isAgain ? await Journal.read(kube) : begun;
      if (journal === undefined) return say('The run has ended');
      const context = { kube, lease, journal, gatekeeper, patience, say, ask };
      await work(new Run(context, slots), context);
      shortfall = journal.progress.shortfall;
    });
    return shortfall === undefined ? 0 : 1;
  } catch (error) {
    if (error instanceof LeaseLost) throw new Failure(error.message);
    if (!(error instanceof Paused || error instanceof Interrupted)) throw error;
    terminal.say(
      `${colour('yellow', 'Paused')}: ${error.message}\nNext: kubectl restow resume, rollback or abort`,
    );
    return 1;
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupt);
    // What another client has begun goes on.
    journal ??= await Journal.read(kube).catch(() => undefined);
    await lease.release(journal === undefined || journal.isEnded);
  }
}

/** The run that the cluster has. @throws Failure when there is none */
export async function runOf(kube: Kube): Promise<Journal> {
  const journal = await Journal.read(kube);
  if (journal === undefined) throw new Failure('no run in progress');
  return journal;
}

/** The run as the new holder of the lease goes on with it. */
export async function takenOver(kube: Kube, lease: Lease): Promise<Journal> {
  const journal = await runOf(kube);
  await journal.write({ epoch: lease.epoch });
  return journal;
}

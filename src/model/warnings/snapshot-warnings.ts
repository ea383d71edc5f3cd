import type { Facts } from '../snapshot/facts.ts';
import { FACTS_MARK } from '../snapshot/with-facts.ts';
import type { Snapshot } from '../snapshot.ts';

type Warning = NonNullable<Snapshot['warnings']>[number];

/** A message names so many workloads. */
const NAMED = 3;

/** What people are told about a snapshot: the sentences for its facts, and then its own warnings. */
export function snapshotWarnings({
  facts = {},
  warnings = [],
}: Pick<Snapshot, 'facts' | 'warnings'>): Warning[] {
  return [...factWarnings(facts), ...warnings.filter(({ code }) => code !== FACTS_MARK.code)];
}

function factWarnings({ targets, ignoresFaults, ignoresResizes, keepsEmptyDirs }: Facts): Warning[] {
  const all = [
    targets?.others?.length && {
      code: 'other-targets',
      subject: targets.others[0],
      workloads: targets.others,
      message: `This plan keeps the calls below the other targets as fast: ${listed(targets.others)}.`,
    },
    targets && {
      code: 'missed-targets',
      subject: `${targets.floorMicroseconds} ${targets.leastGainMicroseconds}`,
      workloads: targets.missed,
      message: `This plan answers a missed response-time target, so it shortens only the calls below ${listed(targets.missed)}.`,
    },
    ignoresFaults && {
      code: 'faults-ignored',
      subject: 'node-broken',
      message: 'Pods may move to nodes that look broken.',
    },
    ignoresResizes && {
      code: 'resizes-ignored',
      subject: 'resized',
      message: 'Pods that move lose a limit that was raised in place.',
    },
    keepsEmptyDirs && {
      code: 'empty-dir-policy',
      subject: 'stay',
      message: 'Pods with an emptyDir on disk stay where they are.',
    },
  ];
  return all.flatMap((each) => {
    if (!each) return [];
    const { code, subject, ...rest } = each;
    return { code, subject, cause: code, ...rest };
  });
}

function listed(names: readonly string[]): string {
  return names.slice(0, NAMED).join(', ') + (names.length > NAMED ? ` and ${names.length - NAMED} more` : '');
}

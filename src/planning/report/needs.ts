/** What a step needs before it can be planned or applied. */

import { MIN_HISTORY_DAYS } from '../right-sizing/recommendations.ts';
import type { Need, Step } from './format/steps.ts';
import { type Reader, settingNames } from './setting-names.ts';

type Named = (...words: string[]) => string;

const NEEDS = {
  'node-groups': (named) =>
    `Create the node groups, or give apply a command that adds a node (${named('--open')}).`,
  patches: (named) => `Merge the patches first; ${named('-o', 'patches')} prints them.`,
  'service-patches': () =>
    'Patch the Services first. The report lists the patches, and apply prints their commands.',
  'spot-annotation': (_, names) =>
    `Annotate the workloads that move to spot nodes with restow.dev/spot: "true"${names ? ` (${names})` : ''}.`,
  'arm-images': () => 'Build the images for arm64, and allow both architectures in their node affinity.',
  'arm-groups': () =>
    'Arm types are already offered to the groups that run them. Allow arm64 in the other groups to plan it there.',
  openable: (_, what) =>
    `Give the nodes the label node.kubernetes.io/instance-type, or list ${what} in the option openable.`,
  catalog: (named, note) => `Supply a catalog (${named('--catalog', 'FILE')}). ${note}`,
  'catalog-types': (named, what) =>
    `Supply a catalog with ${what} that the node groups can launch (${named('--catalog', 'FILE')}).`,
  'valid-offers': (_, error) => `Correct the offers: ${error}`,
  usage: (named) =>
    `Supply ${MIN_HISTORY_DAYS} days of usage (${named('--prometheus', 'URL')}), or VPA objects or KRR's JSON beside the dump.`,
  'lower-request': () => 'No request can be lowered safely.',
} satisfies Record<string, (named: Named, subject?: string) => string>;

export interface KnownNeed extends Need {
  code: keyof typeof NEEDS;
}

/** The needs and their sentences. Empty without any, or with a code of a later release. */
export function needsFields(needs: Need[], reader?: Reader): Pick<Step, 'needs' | 'requires'> {
  const isKnown = (need: Need): need is KnownNeed => Object.hasOwn(NEEDS, need.code);
  if (needs.length === 0 || !needs.every(isKnown)) return {};
  const named: Named = (...words) => settingNames(reader, ...words);
  return { needs, requires: needs.map(({ code, subject }) => NEEDS[code](named, subject)).join(' ') };
}

import { canonicalBandwidth } from '../../model/canonical/bandwidth.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import type { LiftRule } from '../lift-rule.ts';

/** Each subject is a link. Lifting removes its bandwidth limit. */

const nameOf = ({ from, to }: { from: string; to: string }) => `${from} -> ${to}`;

const bandwidthOf = ({ snapshot }: PlanRequest) => canonicalBandwidth(snapshot.bandwidth);

/** A snapshot without traffic has no bandwidth obstacles. */
const hasTraffic = ({ snapshot }: PlanRequest) => snapshot.calls?.some(({ stress }) => stress !== undefined);

const free = ({ options }: PlanRequest) =>
  options.bandwidthHeadroom ? `, with ${options.bandwidthHeadroom} % reserved as headroom` : '';

export const bandwidth: LiftRule = {
  rule: 'bandwidth',
  subjects: (question) => (hasTraffic(question) ? (bandwidthOf(question)?.pairs ?? []).map(nameOf) : []),
  lift({ snapshot, options }, subjects) {
    const pairs = snapshot.bandwidth?.pairs?.filter((pair) => !subjects.has(nameOf(pair)));
    return { snapshot: { ...snapshot, bandwidth: { ...snapshot.bandwidth, pairs } }, options };
  },
  words(question, subject) {
    const pair = question.snapshot.bandwidth?.pairs?.find((one) => nameOf(one) === subject);
    return `the link ${subject} is limited to ${pair?.megabitsPerSecond ?? 0} Mbit/s${free(question)}`;
  },
};

export const uplinkBandwidth: LiftRule = {
  rule: 'uplink-bandwidth',
  subjects: (question) =>
    hasTraffic(question) ? (bandwidthOf(question)?.uplinks ?? []).map(({ node }) => node) : [],
  lift({ snapshot, options }, subjects) {
    const uplinks = snapshot.bandwidth?.uplinks?.filter(({ node }) => !subjects.has(node));
    return { snapshot: { ...snapshot, bandwidth: { ...snapshot.bandwidth, uplinks } }, options };
  },
  words(question, subject) {
    const uplink = question.snapshot.bandwidth?.uplinks?.find(({ node }) => node === subject);
    return `the uplink of ${subject} is limited to ${uplink?.megabitsPerSecond ?? 0} Mbit/s${free(question)}`;
  },
};

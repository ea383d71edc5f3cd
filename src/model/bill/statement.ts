import { formatMoney } from '../decimal.ts';
import { savedPercent } from '../score.ts';
import type { BeforeAndAfter, Bill } from './format.ts';

/** The bill of one placement, in 10⁻¹² of the currency per hour. A part is absent if the snapshot has no data for it. */
export interface Charges {
  readonly nodes: bigint;
  readonly commitments?: bigint | undefined;
  readonly traffic?: bigint | undefined;
  /** Part of `commitments`. */
  readonly unusedCommitment?: bigint | undefined;
}

export function totalOf({ nodes, commitments = 0n, traffic = 0n }: Charges): bigint {
  return nodes + commitments + traffic;
}

/** The public form of two bills. @param returnable what empty billed nodes add to the first */
export function formatBill(before: Charges, after: Charges, returnable: bigint): Bill {
  const [was, is] = [totalOf(before), totalOf(after)];
  const part = (name: keyof Charges): BeforeAndAfter => ({
    before: formatMoney(before[name] ?? 0n),
    after: formatMoney(after[name] ?? 0n),
  });
  const isCommitted = before.commitments !== undefined;
  return {
    before: formatMoney(was),
    after: formatMoney(is),
    saved: formatMoney(was - is),
    savedPercent: savedPercent(was, is),
    nodes: part('nodes'),
    ...(isCommitted && { commitments: part('commitments') }),
    ...(before.traffic !== undefined && { traffic: part('traffic') }),
    ...(isCommitted && { unusedCommitment: part('unusedCommitment'), returnable: formatMoney(returnable) }),
  };
}

type Totals = Pick<Bill, 'before' | 'after' | 'saved' | 'savedPercent'>;

/** The bill of a plan. Plans of earlier releases have none; their bill is their `cost`. */
export function billOf({ bill, cost }: { bill?: Bill | undefined; cost: Totals }): Bill {
  const { before, after, saved, savedPercent: percent } = cost;
  return bill ?? { before, after, saved, savedPercent: percent, nodes: { before, after } };
}

/** Whether a bill has more than node prices. */
export function isItemized(bill: Bill | undefined): bill is Bill {
  return bill?.commitments !== undefined || bill?.traffic !== undefined;
}

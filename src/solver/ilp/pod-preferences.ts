import type { PodPreference } from '../../model/problem/objective-terms.ts';
import { DomainCounts } from './domain-counts.ts';
import type { Draft } from './draft.ts';
import { Sum } from './sum.ts';

/**
 * What a preference between replicas costs in the end (`PodPreference`), domain by domain. Each column counts what is not kept there,
 * and is as small as its rows let it be.
 * @returns in money units
 */
export function podPreference(draft: Draft, preference: PodPreference): Sum {
  const unkept =
    preference.form === 'spread' ? beyondSkew(draft, preference) : withoutOthers(draft, preference);
  return new Sum().addSum(unkept, preference.price);
}

/**
 * Forms `near` and `apart`: a 0/1 column is 1 where the domain has nobody, or somebody, else; then own(d) ≤ the column of those that are
 * not kept.
 */
function withoutOthers(draft: Draft, preference: PodPreference): Sum {
  const { problem, program, moves } = draft;
  const { form, workload, counted, domains, domainOf } = preference;
  const own = new DomainCounts(draft, { domains, domainOf, counted: [workload], subjects: [] });
  const copies = new DomainCounts(draft, { domains, domainOf, counted, subjects: [] });
  const self = counted.includes(workload) ? 1 : 0;
  const all = problem.replicas[workload];
  const unkept = new Sum();
  for (let domain = 0; domain < domains; domain++) {
    const mine = own.after(domain, moves.slots);
    const most = Math.min(all, program.most(mine));
    if (most === 0) continue;
    const others = copies.after(domain, moves.slots).addConstant(-self);
    const isBad = program.column(1);
    if (form === 'apart') program.indicate(others, copies.total, isBad);
    else program.indicate(new Sum().addConstant(1).addSum(others, -1), 1 + self, isBad);
    const bad = program.column(most);
    program.atLeast(bad, mine.addConstant(-most).add(isBad, most));
    unkept.add(bad, 1);
  }
  return unkept;
}

/** Form `spread`: the fewest in any domain are what an even share has, less a column that says how many the emptiest lacks. */
function beyondSkew(draft: Draft, preference: PodPreference): Sum {
  const { program, moves } = draft;
  const { counted, domains, domainOf, maxSkew } = preference;
  const copies = new DomainCounts(draft, { domains, domainOf, counted, subjects: [] });
  const unkept = new Sum();
  if (domains < 2 || copies.total <= maxSkew) return unkept;
  const share = Math.floor(copies.total / domains);
  const lack = program.column(share);
  const counts = Array.from({ length: domains }, (_, domain) => copies.after(domain, moves.slots));
  for (const count of counts) program.atLeast(lack, new Sum().addConstant(share).addSum(count, -1));
  for (const count of counts) {
    const beyond = program.column(copies.total);
    program.atLeast(beyond, count.add(lack, 1).addConstant(-share - maxSkew));
    unkept.add(beyond, 1);
  }
  return unkept;
}

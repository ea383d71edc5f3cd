/**
 * A rival for `cloudApplications` that shares no code with the solver. It takes pods out and puts them back greedily,
 * under a falling threshold. A step empties some nodes, or sends a group of services to another region.
 */
import { prepareCheck } from '../../src/model/check/index.ts';
import { defaultAlpha, resolveOptions } from '../../src/model/options.ts';
import type { PlanClaim } from '../../src/model/plan.ts';
import type { Request } from '../../test/generate/all-features.ts';
import { type Random, random } from '../../test/generate/random.ts';
import { CloudPlacement, fits, type Host, type Pod, type Service } from './cloud-placement.ts';

export interface GroupSearchSettings {
  /** Independent runs. Their results differ by up to a tenth. */
  readonly runs?: number;
  readonly steps?: number;
  /** A valid plan to go on from. */
  readonly start?: Pick<PlanClaim, 'slots'>;
}

/** A step may at first lose the price of so many mean nodes. A given plan is worth staying close to. */
const THRESHOLD = { cold: 1.5, warm: 0.06 };
/** Steps without a new best plan, after which the search returns to that plan. */
const PATIENCE = 3000;
/** The share of its price that a node counts less when it is full. That draws pods off the nodes that are nearly empty. */
const FULLNESS_BONUS = 0.2;

/** The lowest objective value of a plan that the search finds and the checker accepts. */
export function groupSearch(
  request: Request,
  { runs = 4, steps = 30_000, start }: GroupSearchSettings = {},
): number {
  return Math.min(
    ...Array.from({ length: runs }, (_, run) => searchOnce(request, random(run), steps, start)),
  );
}

function searchOnce(
  { snapshot, options }: Request,
  draw: Random,
  steps: number,
  start: GroupSearchSettings['start'],
): number {
  const check = prepareCheck(snapshot, resolveOptions(snapshot, options));
  const checkedValue = (slots: PlanClaim['slots']): number => {
    const { violations, recomputed } = check({ slots });
    return violations.length === 0 ? Number(recomputed.objective.levels[0].value) : Infinity;
  };
  const placement = new CloudPlacement(snapshot, Number(defaultAlpha(snapshot)));
  const { pods, hosts, alpha } = placement;
  for (const { workload, replica, to } of start?.slots.flatMap(({ moves }) => moves) ?? [])
    placement.put(
      pods.find(({ service, name }) => service.key === workload && name === replica) as Pod,
      hosts.find(({ name }) => name === to),
    );
  const search = new Search(placement, draw);
  const firstThreshold =
    (THRESHOLD[start ? 'warm' : 'cold'] * hosts.reduce((sum, { price }) => sum + price, 0)) / hosts.length;
  const startValue = checkedValue(start?.slots ?? []);
  const found: { value: number; slots: PlanClaim['slots'] }[] = [];
  let best = { value: startValue, hosts: pods.map(({ host }) => host), step: 0 };
  for (let step = 0; step < steps; step++) {
    if (step - best.step > PATIENCE) {
      for (const [i, pod] of pods.entries()) placement.put(pod, best.hosts[i]);
      best.step = step;
    }
    if (!search.step(firstThreshold * (1 - step / steps) ** 2) || placement.value + alpha >= best.value)
      continue;
    const slots = placement.schedule();
    const value = placement.value + alpha * (slots?.length ?? 0);
    if (!slots) search.undo();
    else if (value < best.value) {
      best = { value, hosts: pods.map(({ host }) => host), step };
      found.push({ value, slots: slots.map((moves) => ({ moves })) });
    }
  }
  // The checker is slow, so it sees the plans from the best on until it accepts one.
  const accepted = found.findLast(({ slots }) => checkedValue(slots) < Infinity);
  return Math.min(startValue, accepted ? checkedValue(accepted.slots) : Infinity);
}

class Search {
  readonly #placement: CloudPlacement;
  readonly #draw: Random;
  readonly #movable: readonly Pod[];
  /** The pods that this step has taken out, with their hosts before it and the region that they must go to. */
  readonly #taken = new Map<Pod, { readonly host: Host; readonly region: string | undefined }>();
  /** Empty nodes that this step treats as paid for, and nodes that it may not use. */
  readonly #offered = new Set<Host>();
  readonly #barred = new Set<Host>();

  constructor(placement: CloudPlacement, draw: Random) {
    this.#placement = placement;
    this.#draw = draw;
    this.#movable = placement.pods.filter(({ service }) => service.isMovable);
  }

  /** @returns whether the change was kept */
  step(threshold: number): boolean {
    const limit = this.#energy() + threshold * this.#draw.uniform(0, 1);
    for (const each of [this.#taken, this.#offered, this.#barred]) each.clear();
    this.#ruin();
    const urgency = new Map([...this.#taken.keys()].map((pod) => [pod, this.#urgencyOf(pod)]));
    const isKept =
      [...urgency].sort(([, a], [, b]) => b - a).every(([pod]) => this.#insert(pod)) &&
      this.#energy() <= limit;
    if (!isKept) this.undo();
    return isKept;
  }

  undo(): void {
    for (const [pod, { host }] of this.#taken) this.#placement.put(pod, host);
  }

  #energy(): number {
    const { hosts, value } = this.#placement;
    return hosts.reduce((sum, host) => sum - FULLNESS_BONUS * host.price * fullnessOf(host) ** 2, value);
  }

  #ruin(): void {
    const draw = this.#draw;
    const first = draw.pick(this.#movable);
    const source = first.host as Host;
    const target = draw.chance(0.25) ? draw.pick(this.#placement.hosts) : source;
    if (target !== source) {
      const other = draw.pick([...target.pods, first]);
      this.#send(first.service, source, target);
      if (draw.chance(0.5)) this.#send(other.service, target, source);
    }
    for (const region of new Set([source.region, target.region])) {
      const nearby = draw.shuffled(this.#placement.hosts.filter((host) => host.region === region));
      const used = nearby.filter(({ pods }) => pods.size > 0);
      const empty = nearby.filter(({ pods }) => pods.size === 0);
      for (const [i, host] of used.slice(0, draw.int(1, 3)).entries()) {
        const share = i === 0 ? 1 : draw.pick([0.5, 1]);
        for (const pod of host.pods) if (draw.chance(share)) this.#take(pod);
        (i === 0 && host.pods.size === 0 && draw.chance(0.3) ? this.#barred : this.#offered).add(host);
      }
      for (const host of empty.slice(0, draw.pick([0, 0, 0, 1]))) {
        this.#offered.add(host);
        for (const pod of this.#movable)
          if (pod.home === host && pod.host?.region === region) this.#take(pod);
      }
    }
  }

  /** Takes out a service and those that heavy calls or latency limits tie to it. */
  #send(first: Service, source: Host, target: Host): void {
    const distance = this.#placement.delay(source, target);
    const lightest = this.#draw.chance(0.5) ? 0 : (this.#draw.pick(first.edges)?.gbPerHour ?? 0);
    const group = new Set([first]);
    for (const { edges, pods } of group) {
      for (const pod of pods) this.#take(pod, target.region);
      for (const { partner, gbPerHour, limit } of edges)
        if (partner.isMovable && (gbPerHour > lightest || limit < distance)) group.add(partner);
    }
  }

  #take(pod: Pod, region?: string): void {
    if (!pod.host || !pod.service.isMovable) return;
    this.#taken.set(pod, { host: pod.host, region });
    this.#placement.put(pod, undefined);
  }

  /** Large pods first, and before them those that can return home. */
  #urgencyOf({ service, home }: Pod): number {
    const mayReturn = home.pods.size > 0 || this.#offered.has(home);
    const share = service.size.cpu / home.size.cpu + service.size.memory / home.size.memory;
    return share * this.#draw.uniform(1, 2) + (mayReturn ? this.#draw.uniform(0, 1) : 0);
  }

  #insert(pod: Pod): boolean {
    const placement = this.#placement;
    const { host: before, region = this.#draw.chance(0.9) ? before.region : undefined } = this.#taken.get(
      pod,
    ) as {
      host: Host;
      region: string | undefined;
    };
    let best: Host | undefined;
    let least = Infinity;
    for (const host of placement.hosts) {
      if ((region && host.region !== region) || this.#barred.has(host) || !fits(pod.service.size, host.free))
        continue;
      const rent =
        host.pods.size > 0 || this.#offered.has(host) ? 0 : host.price * this.#draw.uniform(0.5, 1);
      const moving = host === pod.home ? 0 : placement.alpha * (1 + imbalanceWith(pod, host));
      if (rent + moving >= least) continue;
      const cost = rent + moving + placement.traffic(pod, host.zone);
      if (cost >= least || !placement.allows(pod, host)) continue;
      best = host;
      least = cost;
    }
    placement.put(pod, best);
    return best !== undefined;
  }
}

function fullnessOf({ free, size }: Host): number {
  return 1 - (free.cpu / size.cpu + free.memory / size.memory) / 2;
}

/** How much of one resource the pod would strand on the node, from 0 to 1. */
function imbalanceWith({ service }: Pod, { free, size }: Host): number {
  return Math.abs(
    (free.cpu - service.size.cpu) / size.cpu - (free.memory - service.size.memory) / size.memory,
  );
}

import { checkPlan } from '../../src/model/check/index.ts';
import { openedName } from '../../src/model/options/openable.ts';
import { type Options, resolveOptions } from '../../src/model/options.ts';
import type { Move } from '../../src/model/plan.ts';
import {
  fleetSnapshot,
  hasRoom,
  type Machine,
  type MachineType,
  type Service,
  type TestFleet,
  take,
  ZONES,
} from '../../test/generate/fleet.ts';

interface Pod {
  service: Service;
  index: number;
}

/**
 * The baseline, as autoscalers consolidate: one node at a time, the worst value first, is emptied onto the others or
 * onto one cheaper new node.
 * @returns the objective of its plan, by the checker
 */
export function greedyValue(fleet: TestFleet, options: Options, types: readonly MachineType[] = []): number {
  const snapshot = fleetSnapshot(fleet);
  const slots = consolidate(
    structuredClone(fleet),
    types.toSorted((a, b) => a.price - b.price),
  );
  const { violations, recomputed } = checkPlan(snapshot, resolveOptions(snapshot, options), { slots });
  if (violations.length > 0) throw new Error(`The greedy plan breaks a rule: ${violations[0].message}`);
  return Number(recomputed.objective.price) + Number(recomputed.objective.disruption);
}

function consolidate({ machines, services }: TestFleet, types: readonly MachineType[]): { moves: Move[] }[] {
  const pods = services.flatMap((service) => service.on.map((_, index) => ({ service, index })));
  const residents = Map.groupBy(
    pods.sort((a, b) => b.service.requests[0] - a.service.requests[0]),
    ({ service, index }) => service.on[index],
  );
  const kept = new Set(services.filter(({ isPinned }) => isPinned).flatMap(({ on }) => on));
  const [cpu, memory] = [0, 1].map((k) => pods.reduce((sum, { service }) => sum + service.requests[k], 0));
  const rate = (machine: Machine): number =>
    kept.has(machine) ? 0 : machine.price * Math.max(cpu / machine.room[0], memory / machine.room[1]);
  let targets = machines.toSorted(
    (a, b) => rate(a) - rate(b) || (residents.get(b)?.length ?? 0) - (residents.get(a)?.length ?? 0),
  );
  const moves = new Map<Service, Move[]>();
  for (const [number, source] of targets.toReversed().entries()) {
    if (kept.has(source)) continue;
    const leaving = residents.get(source) ?? [];
    const others = targets.filter((machine) => machine !== source);
    const replacements = types
      .filter(({ price }) => price < source.price)
      .map((type) => [
        {
          ...type,
          name: openedName(`${type.name}-${ZONES[source.zone]}`, number + 1),
          zone: source.zone,
          free: [...type.room],
        },
      ]);
    const added = [[], ...replacements].find((extra) => drain(source, leaving, [...others, ...extra]));
    if (!added) continue;
    targets = [...added, ...others];
    for (const { service, index } of leaving) {
      kept.add(service.on[index]);
      const move: Move = {
        workload: `default/${service.name}`,
        replica: `${service.name}-${index}`,
        from: source.name,
        to: service.on[index].name,
        mode: 'surge',
      };
      moves.set(service, [...(moves.get(service) ?? []), move]);
    }
  }
  // One replica of a workload per slot satisfies every budget.
  const lists = [...moves.values()];
  const length = lists.reduce((most, list) => Math.max(most, list.length), 0);
  return Array.from({ length }, (_, slot) => ({ moves: lists.flatMap((list) => list[slot] ?? []) }));
}

function drain(source: Machine, pods: readonly Pod[], targets: readonly Machine[]): boolean {
  const isDrained = pods.every((pod) => {
    const target = targets.find((machine) => hasRoom(machine, pod.service) && keepsRules(pod, machine));
    if (target) relocate(pod, target);
    return target !== undefined;
  });
  if (!isDrained) for (const pod of pods) relocate(pod, source);
  return isDrained;
}

function relocate({ service, index }: Pod, target: Machine): void {
  take(service.on[index], service, -1);
  take(target, service, 1);
  service.on[index] = target;
}

function keepsRules({ service: { on, rule }, index }: Pod, target: Machine): boolean {
  const after = on.with(index, target);
  const [zonesBefore, zonesAfter] = [on, after].map((list) =>
    ZONES.map((_, zone) => list.filter((one) => one.zone === zone).length),
  );
  if (on.length > 1 && new Set(after).size === 1) return false;
  if (zonesAfter.includes(on.length) && !zonesBefore.includes(on.length)) return false;
  if (rule !== 'spread') return rule !== 'apart' || !on.includes(target);
  return (
    zonesBefore[target.zone] === Math.min(...zonesBefore) &&
    Math.max(...zonesAfter) - Math.min(...zonesAfter) <= 1
  );
}

/** Turns a drawn run of `apply` into one of `apply --service`. */
import { random } from '../../../generate/random.ts';
import { drawRun, SERVICES } from '../runs/draw.ts';
import type { Disturbance, Drawn, Moment } from '../runs/drawn.ts';

/** Longer than the claim of a paused run. */
const LATE_S = 65 * 60;
/** The command tries for five minutes to report its end. */
const OUTAGES_S = [5, 40, 200, 600, 1200];

function drawApply(seed: number): Drawn {
  const drawn = drawRun(seed);
  return drawn.by === 'apply' ? drawn : drawApply(seed + 10_000_019);
}

export function drawServed(seed: number): Drawn {
  const base = drawApply(seed);
  const { int, pick, chance } = random(seed + 2_000_000_000);
  const services = SERVICES.filter((name) => name in base.apps);
  const changes = {
    ...(chance(0.15) && { excludeWorkloads: [`shop/${pick(services)}`] }),
    ...(chance(0.2) && { keep: { nodes: [pick(Object.keys(base.nodes))] } }),
    ...(chance(0.15) && { maxMoves: int(2, 8) }),
  };
  const moments: Moment[] = [
    'start',
    'batch',
    'pod 2',
    'last slot',
    'last slot',
    'stopped',
    `write ${int(1, 40)}`,
  ];
  const outage: Disturbance = { at: pick(moments), do: 'server-down', forS: pick(OUTAGES_S) };
  const isLate = chance(0.4);
  return {
    ...base,
    events: [...base.events, ...(chance(0.5) ? [outage] : [])],
    ...(isLate && { stop: pick(['--commit', '--commit', '--slots=1'] as const), sequelS: LATE_S }),
    served: { changes, hasNewMember: chance(0.3), uploadsMeanwhile: isLate && chance(0.8) },
  };
}

import type { CommunicationScale } from '../network/communication-scale.ts';
import type { Problem } from '../problem.ts';
import type { Communication } from './objective-terms.ts';

/** Prices of all pairs of locations are kept up to so many. */
const MOST_KEPT = 4_000_000;

/** Undefined where it weighs nothing. @param moneyUnit 10⁻¹² of the currency in one money unit */
export function communicationOf(
  {
    traffic,
    replicas,
    locations,
    roundTrip,
    longestRoundTrip,
  }: Pick<Problem, 'traffic' | 'replicas' | 'locations' | 'roundTrip' | 'longestRoundTrip'>,
  moneyUnit: bigint,
  scale: CommunicationScale,
): Communication | undefined {
  if (scale.price === 0n) return undefined;
  const step = Number(scale.price / moneyUnit);
  const steps = traffic.map(({ from, to, stress }) =>
    scale.stepsOf(BigInt(stress), BigInt(replicas[from]) * BigInt(replicas[to])),
  );
  const priceOf = (call: number, g: number, h: number) => {
    const time = roundTrip(g, h);
    return step * steps[call](time < 0 ? longestRoundTrip : time);
  };
  const callsOf = Array.from(replicas, (): number[] => []);
  for (const [call, { from, to }] of traffic.entries()) {
    callsOf[from].push(call);
    callsOf[to].push(call);
  }
  const most = step * Number(scale.weight);
  const cells = locations * locations;
  if (cells * traffic.length > MOST_KEPT) return { price: priceOf, callsOf, most };
  const known = traffic.map(() => new Float64Array(0));
  const price = (call: number, g: number, h: number) => {
    if (known[call].length === 0)
      known[call] = Float64Array.from({ length: cells }, (_, at) =>
        priceOf(call, Math.floor(at / locations), at % locations),
      );
    return known[call][g * locations + h];
  };
  return { price, callsOf, most };
}

/** Labels whose value is the capacity type, whatever it is. */
const AUTHORITATIVE = ['karpenter.sh/capacity-type', 'eks.amazonaws.com/capacityType'];

/** Labels of clouds, installers and common conventions that say "spot" in some spelling. */
const LIFECYCLE =
  /(^|\/)((node-|instance-)?life-?cycle|capacity-?(type)?|(scaleset)?priority|gke-provisioning)$/i;

/** Labels that mark a spot node unless they say otherwise. */
const SPOT_FLAG =
  /(^|\/)((gke-|is-)?(spot|preemptible)|oke-is-preemptible|spot-(worker|instance)|interruptible(-instance)?)$/;

const ALIBABA_STRATEGY = 'node.alibabacloud.com/spot-strategy';

/** `ON_DEMAND`, `OnDemand` and `Regular` are `on-demand`; `EC2Spot` and `Preemptible` are `spot`. */
export function normalizeCapacityType(text: string): string {
  const name = text.trim().toLowerCase().replaceAll(/[_ ]/g, '-');
  if (/^(on-?demand|no-?spot|regular|standard|normal|pay-?as-?you-?go)$/.test(name)) return 'on-demand';
  return /^((ec2-?)?spot|preemptible|spotaspricego|spotwithpricelimit)$/.test(name) ? 'spot' : name;
}

/** How a node is paid for: `on-demand` unless a label says otherwise. */
export function capacityTypeOf(labels: ReadonlyMap<string, string>): string {
  const stated = AUTHORITATIVE.map((key) => labels.get(key)).find((value) => value !== undefined);
  if (stated !== undefined) return normalizeCapacityType(stated);
  const isSpot = [...labels].some(([key, value]) =>
    LIFECYCLE.test(key) || key === ALIBABA_STRATEGY
      ? normalizeCapacityType(value) === 'spot'
      : SPOT_FLAG.test(key) && /^(true|yes|)$/i.test(value),
  );
  return isSpot ? 'spot' : 'on-demand';
}

/** Whether only Alibaba Cloud's label marks the node as spot. */
export function isAlibabaSpot(labels: ReadonlyMap<string, string>): boolean {
  if (!labels.has(ALIBABA_STRATEGY)) return false;
  const others = new Map([...labels].filter(([key]) => key !== ALIBABA_STRATEGY));
  return capacityTypeOf(labels) !== capacityTypeOf(others);
}

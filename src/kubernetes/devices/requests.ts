/** What a ResourceClaim asks for, and what it holds. */

import { type JsonRecord, recordAt, recordsIn, sortedText } from '../../input/record.ts';

/** A request for a fixed count of devices. */
export interface DeviceRequest {
  readonly name: string;
  readonly className: string;
  /** The CEL expressions of its selectors. */
  readonly selectors: readonly string[];
  readonly count: number;
}

/** Whether the record has no other fields than these. An unknown field may be a rule. */
export function hasOnly(record: JsonRecord, ...fields: readonly string[]): boolean {
  return Object.keys(record).every((key) => fields.includes(key));
}

/** The requests in a claim's spec. Undefined unless each is for a fixed count, and the claim has nothing else. */
export function plainRequests(spec: unknown): DeviceRequest[] | undefined {
  const devices = recordAt(spec, 'devices');
  const stated = recordsIn(devices['requests']);
  const requests = stated.flatMap((request) => plainRequest(request) ?? []);
  const isPlain = hasOnly(recordAt(spec), 'devices') && hasOnly(devices, 'requests');
  return isPlain && stated.length > 0 && requests.length === stated.length ? requests : undefined;
}

function plainRequest(request: JsonRecord): DeviceRequest | undefined {
  const exactly = recordAt(request, 'exactly');
  const { deviceClassName: className, allocationMode = 'ExactCount', count = 1 } = exactly;
  const selectors = selectorsOf(exactly);
  const isPlain =
    hasOnly(request, 'name', 'exactly') &&
    hasOnly(exactly, 'deviceClassName', 'selectors', 'allocationMode', 'count') &&
    allocationMode === 'ExactCount' &&
    Number.isSafeInteger(count) &&
    Number(count) > 0;
  if (!isPlain || !selectors || typeof className !== 'string') return undefined;
  return { name: String(request['name']), className, selectors, count: Number(count) };
}

/** The expressions of a request or a class. Undefined if a selector has another form. */
export function selectorsOf(holder: JsonRecord): string[] | undefined {
  const expressions = recordsIn(holder['selectors']).map((selector) =>
    hasOnly(selector, 'cel') ? recordAt(selector, 'cel')['expression'] : undefined,
  );
  return expressions.every((each) => typeof each === 'string') ? expressions : undefined;
}

/** Requests with the same key accept the same devices. */
export function selectionKey({
  className,
  selectors,
}: Pick<DeviceRequest, 'className' | 'selectors'>): string {
  return sortedText([className, selectors]);
}

/** Whether the claim only watches devices, as a monitor with admin access does. */
export function takesNothing(spec: unknown): boolean {
  const requests = recordsIn(recordAt(spec, 'devices')['requests']);
  return (
    requests.length > 0 && requests.every((request) => recordAt(request, 'exactly')['adminAccess'] === true)
  );
}

export function isAllocated(claim: JsonRecord | undefined): claim is JsonRecord {
  return Boolean(recordAt(claim, 'status')['allocation']);
}

/** The devices that a claim takes, each with the name of its request. Admin access takes none. */
export function heldBy(claim: JsonRecord): { request: unknown; driver: unknown; id: string }[] {
  return recordsIn(recordAt(claim, 'status', 'allocation', 'devices')['results'])
    .filter(({ adminAccess }) => !adminAccess)
    .map(({ request, driver, pool, device }) => ({ request, driver, id: deviceId(driver, pool, device) }));
}

export function deviceId(driver: unknown, pool: unknown, device: unknown): string {
  return `${driver} ${pool} ${device}`;
}

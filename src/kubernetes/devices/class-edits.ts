/** A DeviceClass may be edited or replaced, and a claim's devices met only the selectors that it had then. */

import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

/** Whether the claim is known to have got its devices under the class's present selectors. */
export function meetsPresentSelectors(claim: JsonRecord, deviceClass: JsonRecord): boolean {
  if (recordsIn(recordAt(deviceClass, 'spec')['selectors']).length === 0) return true;
  const { creationTimestamp, generation, managedFields } = recordAt(deviceClass, 'metadata');
  const allocatedAt = allocationTime(claim);
  if (isBefore(allocatedAt, creationTimestamp)) return false;
  if (!(Number(generation) > 1)) return true;
  // The spec has changed. Only the managers of the selectors tell when, and kubectl hides them by default.
  const edits = recordsIn(managedFields).filter(
    ({ fieldsV1 }) => 'f:selectors' in recordAt(fieldsV1, 'f:spec'),
  );
  return edits.length > 0 && edits.every(({ time }) => isBefore(time, allocatedAt));
}

/** Whether only the class's managed fields could tell, and the dump lacks them. */
export function hidesEdits(claim: JsonRecord, deviceClass: JsonRecord): boolean {
  const { creationTimestamp, generation, managedFields } = recordAt(deviceClass, 'metadata');
  return (
    Number(generation) > 1 &&
    recordsIn(managedFields).length === 0 &&
    !isBefore(allocationTime(claim), creationTimestamp)
  );
}

function allocationTime(claim: JsonRecord): unknown {
  return (
    recordAt(claim, 'status', 'allocation')['allocationTimestamp'] ??
    recordAt(claim, 'metadata')['creationTimestamp']
  );
}

/** Kubernetes writes times in UTC with a fixed width, so they sort as text. False if either is unknown. */
function isBefore(time: unknown, other: unknown): boolean {
  return typeof time === 'string' && typeof other === 'string' && time < other;
}

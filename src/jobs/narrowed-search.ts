/**
 * A plan beyond a node group's limits is solved again with fewer new nodes. A job keeps those nodes in front of its
 * search state, so that the second search also survives a restart.
 */
import { joined } from '../input/bytes.ts';
import type { OpenablePool } from '../model/options/openable.ts';
import type { PlanRequest } from '../model/read-question.ts';

const MARK = new TextEncoder().encode('openable:');
const LINE_END = 0x0a;

export interface Search {
  /** The request that the search is for. */
  readonly request: PlanRequest;
  readonly isNarrowed: boolean;
  /** The solver's state. Undefined before its first step. */
  readonly state: Uint8Array | undefined;
  /** The bytes to store for a later state. */
  saved(state: Uint8Array): Uint8Array;
}

/** The bytes that start the second search. */
export function narrowedSearch(openable: readonly OpenablePool[]): Uint8Array {
  return new TextEncoder().encode(`openable:${JSON.stringify(openable)}\n`);
}

export function resumeSearch(request: PlanRequest, bytes: Uint8Array | undefined): Search {
  if (!bytes || !MARK.every((byte, i) => bytes[i] === byte))
    return { request, isNarrowed: false, state: bytes, saved: (state) => state };
  const head = bytes.slice(0, bytes.indexOf(LINE_END) + 1);
  const openable: OpenablePool[] = JSON.parse(new TextDecoder().decode(head.subarray(MARK.length)));
  return {
    request: { ...request, options: { ...request.options, openable } },
    isNarrowed: true,
    state: bytes.length > head.length ? bytes.slice(head.length) : undefined,
    saved: (state) => joined([head, state]),
  };
}

import type { Snapshot } from '../snapshot.ts';
import { latencyTable, locationOf } from './latency-table.ts';

/**
 * The longest known round trip between locations with nodes, in microseconds, or 0. Communication cost uses it for
 * unknown round trips, so that missing data never looks cheap.
 */
export function longestRoundTrip(snapshot: Snapshot): number {
  const inUse = new Set(snapshot.nodes.map(locationOf));
  const table = latencyTable(snapshot);
  const isOneWay = snapshot.latency?.measure === 'one-way';
  let longest = 0;
  for (const { from, to } of snapshot.latency?.pairs ?? []) {
    if (!inUse.has(from) || !inUse.has(to)) continue;
    const [there, back] = [table.get(from, to), table.get(to, from)];
    if (there === undefined) continue;
    if (!isOneWay) longest = Math.max(longest, there, back ?? 0);
    else if (back !== undefined) longest = Math.max(longest, there + back);
  }
  return longest;
}

/** An upload's `options` replace a deployment's, but a stored limit holds until someone names it. */
import { tooSmallPools } from '../model/input/senseless-options.ts';
import { contradicts, goalOf } from '../model/options/goals.ts';
import { openedIn } from '../model/options/openable.ts';
import { isLimiting, withRole } from '../model/options/roles.ts';
import type { Options } from '../model/options.ts';
import type { Pool } from '../model/snapshot/node-groups.ts';
import { resolveReserve } from '../model/snapshot/reserve.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { ErrorList } from '../model/values/error-list.ts';
import { isRecord } from '../model/values/records.ts';
import { type StoredOptions, withPermittedOffers } from './stored-options.ts';

/** A value that only lifts a default safeguard is a permission, although its option is a limit. */
function limitsIn(options: Options): Options {
  const { reserve, spreadLevel, latencyIn, ...others } = withRole(options, isLimiting);
  return {
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value !== false)),
    ...(resolveReserve(reserve) && { reserve }),
    ...(spreadLevel === 'cloud' && { spreadLevel }),
    ...(latencyIn && latencyIn !== 'end' && { latencyIn }),
  };
}

/** The stored limits, without those that need a permission or a purchase which the upload omits, or contradict its goal. */
export function lastingLimits(stored: StoredOptions, snapshot: Snapshot, stated: Options): Options {
  const { openable: before, ...options } = withPermittedOffers(snapshot, stored);
  const { maxDowntime, reserve, pools, ...others } = limitsIn(options);
  const { allowRecreate, restarts = 'none', openable = [] } = stated;
  const isReachable = (pool: Pool, offers: Options['openable']): boolean => {
    const errors = new ErrorList();
    tooSmallPools({ pools: [pool], openable: offers }, errors, snapshot, snapshot);
    return errors.total === 0;
  };
  const limits = {
    ...others,
    maxDowntime: maxDowntime === 0 || allowRecreate || restarts !== 'none' ? maxDowntime : undefined,
    reserve:
      isRecord(reserve) && reserve.newNodes
        ? { ...reserve, newNodes: reserve.newNodes.filter(openedIn(openable)) }
        : reserve,
    pools: pools?.filter((pool) => isReachable(pool, openable) || !isReachable(pool, before)),
  };
  return Object.fromEntries(
    Object.entries(limits).filter(
      ([name, value]) => value !== undefined && !contradicts(goalOf(stated), name),
    ),
  );
}

/**
 * Names the stored limits, or their fields, that an upload omits.
 * @param isReplacing whether the upload has `options`, so that its sender may expect the omitted limits to go
 */
export function limitWarnings(
  stored: Options,
  stated: Options,
  after: Options,
  isReplacing: boolean,
): string[] {
  const partsOf = (options: Options): Set<string> =>
    new Set(
      Object.entries(withRole(options, isLimiting)).flatMap(([name, value]) => {
        // A pool counts by its name, so that an upload which lists other pools says that it drops this one.
        if (name === 'pools') return (value as Pool[]).map((pool) => `pools.${pool.name}`);
        return isRecord(value) ? Object.keys(value).map((field) => `${name}.${field}`) : name;
      }),
    );
  const omitted = partsOf(limitsIn(stored)).difference(partsOf(stated));
  const listed = (parts: Set<string>): string => [...parts].sort().join(', ');
  const [kept, dropped] = [omitted.intersection(partsOf(after)), omitted.difference(partsOf(after))];
  return [
    isReplacing &&
      kept.size > 0 &&
      `The upload omits these stored limits, which stay: ${listed(kept)}. To replace all options, use PUT …/options.`,
    dropped.size > 0 && `The upload removes these stored limits: ${listed(dropped)}.`,
  ].filter((text) => text !== false);
}

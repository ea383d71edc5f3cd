/** What the next plan will be asked. It belongs to one snapshot or deployment, and outlives the form. */

import type { Reserve, ReserveParts } from '../../../src/model/snapshot/reserve.ts';
import { isRecord } from '../../../src/model/values/records.ts';
import { isSame } from '../../../src/planning/settings/combine.ts';
import type { Input } from '../input/convert.ts';
import { isCatalog, type SideKind } from '../input/file-kinds.ts';
import { normalReserve, withAsked, withoutGoal } from './changes.ts';
import { type Settings, validSettings } from './settings.ts';

export interface Draft {
  /** The last valid ones. The fields show these. */
  readonly settings: Settings;
  readonly input: Input;
  /** The editor's text as it was typed, until a field or a button changes the settings. */
  readonly json?: { text: string; error?: string; invalid?: Settings };
  /** The weighted objective with its price of a move, while the goal is the lowest cost. */
  readonly weighted?: Settings['objective'];
  /** Set while the reserve has `rollouts` only because the goal makes room for them. */
  readonly beforeRoom?: { reserve?: Reserve };
  /** The names of the files in use that have taken the place of an earlier one. */
  readonly replaced?: readonly string[];
}

/** Whether the JSON must be corrected first. A field or a button would overwrite it. */
export function hasFault({ json }: Draft): boolean {
  return Boolean(json?.error ?? json?.invalid);
}

/** The draft after a field or a button has changed its settings. What a goal has brought ends with that goal. */
export function withSettings(draft: Draft, settings: Settings): Draft {
  const { beforeRoom } = draft;
  if (!beforeRoom || settings.makeRoom) return { ...draft, settings, json: undefined };
  const reserve = withRollouts(settings.reserve, beforeRoom.reserve);
  return { ...draft, settings: { ...settings, reserve }, json: undefined, beforeRoom: undefined };
}

/** The reserve with the part `rollouts` of another. */
function withRollouts(reserve: Reserve | undefined, other: Reserve | undefined): Reserve | undefined {
  if (reserve === undefined || reserve === 'none') return reserve;
  return normalReserve({ ...reserve, rollouts: other === 'none' ? false : other?.rollouts });
}

export function withGoal(draft: Draft, kind: 'weighted' | 'lexicographic' | 'rebalance'): Draft {
  const settings = withoutGoal(draft.settings);
  const { objective } = settings;
  if (kind === 'rebalance') return withSettings(draft, { ...settings, rebalance: true });
  if (kind === (objective?.kind ?? 'weighted')) return withSettings(draft, settings);
  if (kind === 'lexicographic')
    return withSettings({ ...draft, weighted: objective }, { ...settings, objective: { kind } });
  return withSettings(
    { ...draft, weighted: undefined },
    { ...settings, objective: draft.weighted ?? { kind } },
  );
}

export function withRoomMade(draft: Draft, isForRollouts: boolean): Draft {
  const { reserve } = draft.settings;
  const settings = withAsked(draft.settings, { makeRoom: true });
  const parts: ReserveParts | undefined = reserve === 'none' ? undefined : reserve;
  if (!isForRollouts || parts?.rollouts) return withSettings(draft, settings);
  return withSettings(
    { ...draft, beforeRoom: { reserve } },
    { ...settings, reserve: { ...parts, rollouts: true } },
  );
}

export function withJson(draft: Draft, text: string): Draft {
  try {
    const parsed = JSON.parse(text);
    if (!isRecord(parsed)) throw new Error('Expected a JSON object.');
    const settings = validSettings(parsed);
    if (!settings) return { ...draft, json: { text, invalid: parsed } };
    // A part that is typed anew no longer comes from a goal.
    const keeps = (name: keyof Settings): boolean => isSame(settings[name], draft.settings[name]);
    return {
      settings,
      input: draft.input,
      json: { text },
      weighted: keeps('objective') ? draft.weighted : undefined,
      beforeRoom: keeps('reserve') && keeps('makeRoom') ? draft.beforeRoom : undefined,
    };
  } catch (error) {
    return { ...draft, json: { text, error: (error as Error).message } };
  }
}

/** A file takes the place of one with its name. @param sideFiles the names of the price and network files among `files` */
export function withFiles(
  draft: Draft,
  kind: SideKind,
  chosen: readonly File[],
  sideFiles: readonly string[],
): Draft {
  const { input } = draft;
  const isOther = ({ name }: File): boolean => !chosen.some((file) => file.name === name);
  // A plan has one catalog.
  const isKept = (file: File): boolean =>
    !sideFiles.includes(file.name) || (isOther(file) && !(kind === 'catalog' && isCatalog(file)));
  const files = input.files.filter(isKept);
  const earlier = kind === 'catalog' ? [] : (input[kind] ?? []);
  const gone = [...input.files.filter((file) => !isKept(file)), ...earlier].filter((file) => !isOther(file));
  const replaced = [...new Set([...(draft.replaced ?? []), ...gone.map(({ name }) => name)])];
  if (kind !== 'catalog')
    return {
      ...draft,
      replaced,
      input: { ...input, files, [kind]: [...earlier.filter(isOther), ...chosen] },
    };
  const offering = hasFault(draft) ? draft : withSettings(draft, { ...draft.settings, catalog: true });
  return { ...offering, replaced, input: { ...input, files: [...files, ...chosen] } };
}

export function withoutFile(draft: Draft, file: File): Draft {
  const others = (list: readonly File[] = []): File[] => list.filter((each) => each !== file);
  const { files, prices, network } = draft.input;
  return {
    ...draft,
    replaced: draft.replaced?.filter((name) => name !== file.name),
    input: { ...draft.input, files: others(files), prices: others(prices), network: others(network) },
  };
}

/** The draft's own changes of a deployment's options, on top of those that are stored now. */
export function rebased(draft: Draft, before: Settings, now: Settings): Draft {
  if (isSame(before, now)) return draft;
  const names = Object.keys({ ...before, ...draft.settings }) as (keyof Settings)[];
  const own = names.filter((name) => !isSame(draft.settings[name], before[name]));
  return {
    ...draft,
    settings: { ...now, ...Object.fromEntries(own.map((name) => [name, draft.settings[name]])) },
    json: hasFault(draft) ? draft.json : undefined,
  };
}

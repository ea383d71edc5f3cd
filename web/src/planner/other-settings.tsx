import type { JSX } from 'preact';
import { selectedKeys } from '../../../src/model/options/node-choice.ts';
import { withoutLevels } from '../../../src/model/snapshot/reserve.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { OFFERS } from '../input/settings.ts';
import { levelsInForce, normalReserve, withLevels } from './changes.ts';
import { MOVE_PRICE, settingText } from './labels.ts';
import type { Settings } from './settings.ts';

const WITH_FIELD: readonly string[] = [
  ...['rebalance', 'makeRoom', 'strategy', 'growth', 'repair', 'maxMoves', 'workLimit'],
  ...['keepSpread', 'keepLatency', 'restarts', 'allowRecreate', 'unpin'],
];

/** What is stated and has no field, each with a button that removes it. Fields show a part of some settings. */
export function OtherSettings({
  snapshot,
  settings,
  lasting,
  onChange,
}: {
  snapshot: Snapshot;
  settings: Settings;
  /** The names of those that cannot be removed. */
  lasting: readonly string[];
  onChange: (changes: Settings) => void;
}): JSX.Element | null {
  const { reserve, drain, objective } = settings;
  const { nodesPerSlot, ...budgets } = settings.budgets ?? {};
  const withoutField = {
    ...settings,
    reserve: reserve === 'none' ? reserve : normalReserve(withoutLevels(reserve ?? {})),
    drain: drain?.nodes.length ? { nodes: drain.nodes } : undefined,
    budgets: Object.keys(budgets).length > 0 ? budgets : undefined,
    objective: objective?.kind === 'weighted' ? objective.alpha : undefined,
  };
  const levels = levelsInForce(snapshot, settings);
  const withField: Record<string, unknown> = {
    reserve:
      reserve === 'none'
        ? undefined
        : withLevels(snapshot, { ...settings, reserve: undefined }, levels).reserve,
    drain: selectedKeys(drain).length > 0 ? { ...drain, nodes: [] } : undefined,
    budgets: nodesPerSlot === undefined ? undefined : { nodesPerSlot },
    objective: { kind: 'weighted' },
  };
  const fields = [...WITH_FIELD, ...(snapshot.alternatives ? OFFERS : [])];
  const others = Object.entries(withoutField).filter(
    ([name, value]) => value !== undefined && !fields.includes(name),
  );
  if (others.length === 0) return null;
  return (
    <div class="row">
      <span class="muted">Other settings</span>
      {others.map(([name, value]) => {
        const text = name === 'objective' ? `${MOVE_PRICE}: ${value}` : settingText(name, value);
        if (lasting.includes(name) && withField[name] === undefined)
          return <span key={name}>{text} (stored)</span>;
        return (
          <button
            key={name}
            type="button"
            aria-label={`Remove ${text}`}
            onClick={() => onChange({ [name]: withField[name] })}
          >
            {text} ×
          </button>
        );
      })}
    </div>
  );
}

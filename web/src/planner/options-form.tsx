import type { ComponentChildren, JSX } from 'preact';
import { serves } from '../../../src/model/options/goals.ts';
import { DEFAULT_WORK_LIMIT } from '../../../src/model/options.ts';
import { UNPIN_VALUES } from '../../../src/model/snapshot/assumptions.ts';
import { permitsRestarts } from '../../../src/model/snapshot/restarts.ts';
import { labelOf } from '../../../src/planning/report/page-phrases.ts';
import { LABELS } from '../../../src/planning/report/setting-labels.ts';
import { OFFERS } from '../input/settings.ts';
import { Check } from '../ui/parts.tsx';
import { type Draft, hasFault, withSettings } from './draft.ts';
import { FileFields } from './file-fields.tsx';
import { GoalFields } from './goal-fields.tsx';
import { JsonEditor } from './json-editor.tsx';
import { EFFORTS, MOVE_PRICE } from './labels.ts';
import { OtherSettings } from './other-settings.tsx';
import { lastingIn } from './question.ts';
import { type Settings, unusedIn } from './settings.ts';
import type { Run } from './use-planner.ts';
import { WhatIfFields } from './what-if-fields.tsx';

function Limit({
  label,
  value,
  onChange,
}: {
  label: string;
  value?: number | string;
  onChange: (value?: number) => void;
}): JSX.Element {
  return (
    <label class="field">
      {label}
      <input
        type="number"
        min={0}
        placeholder={typeof value === 'string' ? value : 'No limit'}
        value={typeof value === 'number' ? value : ''}
        onInput={({ currentTarget }) =>
          onChange(currentTarget.value === '' ? undefined : currentTarget.valueAsNumber)
        }
      />
    </label>
  );
}

/** A view of the draft. It has no state of its own. */
export function OptionsForm({
  run,
  draft,
  isBusy,
  onChange,
  onSubmit,
  children,
}: {
  run: Run;
  draft: Draft;
  isBusy: boolean;
  onChange: (draft: Draft) => void;
  onSubmit: () => void;
  children: ComponentChildren;
}): JSX.Element {
  const { settings, json } = draft;
  // A setting that nobody has stated shows what the server has made of it.
  const resolved = Object.fromEntries(
    Object.entries(run.report.plan.options).filter(
      ([name]) => run.settings[name as keyof Settings] === undefined,
    ),
  ) as Settings;
  const shown: Settings = {
    ...resolved,
    ...Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)),
  };
  const change = (changes: Settings): void => onChange(withSettings(draft, { ...settings, ...changes }));
  const limitNodes = (nodesPerSlot?: number): void => {
    const { nodesPerSlot: _, ...others } = settings.budgets ?? {};
    const budgets = { ...others, ...(nodesPerSlot !== undefined && { nodesPerSlot }) };
    change({ budgets: Object.keys(budgets).length > 0 ? budgets : undefined });
  };
  const { restarts, unpin = [] } = settings;
  const unused = unusedIn(settings);
  const waiting = [
    // The goal's field shows the objective, so only its price of a move can wait.
    ...unused.filter((name) => name !== 'objective').map(labelOf),
    ...([draft.weighted, unused.includes('objective') && settings.objective].some(
      (one) => one && 'alpha' in one,
    )
      ? [MOVE_PRICE]
      : []),
  ];
  const pins = UNPIN_VALUES.filter(
    (pin) =>
      [...unpin, ...(run.settings.unpin ?? [])].includes(pin) ||
      (run.cluster.isDump && run.report.blockers.some(({ cause }) => cause === pin)) ||
      (run.cluster.isDump && pin === 'node-broken' && run.report.risks.some(({ code }) => code === pin)),
  );
  const { workLimit = DEFAULT_WORK_LIMIT } = settings;
  const submit = (event: Event): void => {
    event.preventDefault();
    onSubmit();
  };
  return (
    <form class="card stack" aria-label="Options" onSubmit={submit}>
      {/* A field would overwrite JSON that cannot be read yet. */}
      <fieldset class="stack" disabled={hasFault(draft)}>
        <WhatIfFields run={run} settings={settings} onChange={change} />
        <div class="fields ruled">
          <GoalFields draft={draft} onChange={onChange} />
          <Limit
            label={LABELS.maxMoves}
            value={settings.maxMoves}
            onChange={(maxMoves) => change({ maxMoves })}
          />
          <Limit
            label="Nodes per slot"
            value={settings.budgets?.nodesPerSlot ?? resolved.budgets?.nodesPerSlot?.toString()}
            onChange={limitNodes}
          />
          <label class="field">
            {LABELS.workLimit}
            <select
              value={workLimit}
              onChange={(event) => change({ workLimit: Number(event.currentTarget.value) })}
            >
              {[...new Set([...EFFORTS.keys(), workLimit])].map((limit) => (
                <option key={limit} value={limit}>
                  {EFFORTS.get(limit) ?? 'Custom'}
                </option>
              ))}
            </select>
          </label>
        </div>
        <div class="row">
          <Check
            label={LABELS.keepSpread}
            checked={shown.keepSpread ?? true}
            onChange={(keepSpread) => change({ keepSpread })}
          />
          <Check
            label={LABELS.keepLatency}
            checked={shown.keepLatency ?? false}
            onChange={(keepLatency) => change({ keepLatency })}
          />
          <Check
            label="Restart replicated workloads"
            checked={permitsRestarts(restarts, 'replicated')}
            onChange={(isOn) => change({ restarts: isOn ? 'replicated' : undefined })}
          />
          <Check
            label="Also those with scratch data or an operator"
            checked={restarts === 'evictable'}
            onChange={(isOn) => change({ restarts: isOn ? 'evictable' : 'replicated' })}
          />
          <Check
            label={LABELS.allowRecreate}
            checked={shown.allowRecreate ?? false}
            onChange={(allowRecreate) => change({ allowRecreate })}
          />
          {run.cluster.snapshot.alternatives &&
            OFFERS.map((name) => (
              <Check
                key={name}
                label={LABELS[name]}
                checked={!unused.includes(name) && (settings[name] ?? false)}
                disabled={!!settings.rebalance && !serves('rebalance', name)}
                onChange={(isOn) => change({ [name]: isOn })}
              />
            ))}
        </div>
        {pins.length > 0 && (
          <div class="row">
            {pins.map((pin) => (
              <Check
                key={pin}
                label={`${LABELS.unpin} ${pin}`}
                checked={unpin.includes(pin)}
                onChange={(isOn) =>
                  change({ unpin: isOn ? [...unpin, pin] : unpin.filter((each) => each !== pin) })
                }
              />
            ))}
          </div>
        )}
        <OtherSettings
          snapshot={run.cluster.snapshot}
          settings={settings}
          lasting={draft.input.deployment ? lastingIn(run.cluster) : []}
          onChange={change}
        />
        {waiting.length > 0 && (
          <p class="muted">Kept for later, because this goal cannot use them: {waiting.join(', ')}.</p>
        )}
      </fieldset>
      <FileFields run={run} draft={draft} onChange={onChange} />
      <JsonEditor draft={draft} onChange={onChange} />
      {children}
      <div class="row">
        <button type="submit" class="primary" disabled={isBusy || !!json?.error}>
          Plan again
        </button>
        <span class="bad" role="status">
          {json?.error}
          {json?.invalid && 'The JSON has invalid settings. “Plan again” names them.'}
        </span>
      </div>
    </form>
  );
}

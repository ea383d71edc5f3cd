import { z } from 'zod';
import { AMOUNT_RULES } from '../../src/model/input/amount-rules.ts';
import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import { ErrorList } from '../../src/model/input/error-list.ts';
import { structureOf } from '../../src/model/input/structure.ts';
import { PlainName } from '../../src/model/values/names.ts';
import { parseDuration } from '../between/duration.ts';
import type { Terms } from '../between/run-policy.ts';
import { parseWindow } from '../between/window.ts';
import { type GivenPrices, Prices } from '../cluster/prices-file.ts';
import { readFile } from '../cluster/source.ts';
import { MonitorConfig } from '../network/measure/monitor.ts';
import { Failure } from '../terminal/failure.ts';
import { errorText } from '../terminal/input-errors.ts';
import type { Policy } from './policy.ts';

const WindowText = z
  .string()
  .refine(
    (text) => typeof parseWindow(text, 'UTC') === 'object',
    'expected a window such as "Mon-Fri 22:00-05:00 Europe/Berlin"',
  );
const DurationText = z
  .string()
  .refine((text) => parseDuration(text) !== undefined, 'expected a duration such as 10m or 1h30m');

const Config = z.strictObject({
  service: z.strictObject({ url: z.url({ protocol: /^https?$/ }), deployment: PlainName }),
  snapshotSeconds: z.int().min(10).max(86_400).optional(),
  prices: Prices.optional(),
  network: MonitorConfig.optional(),
  emptied: z.enum(['cluster-autoscaler', 'karpenter']).optional(),
  open: z.enum(['karpenter']).optional(),
  policy: z.strictObject({
    namespaces: z.array(z.string().min(1)).meta({ minItems: 1 }),
    allowRecreate: z.boolean().optional(),
    adopt: z.boolean().optional(),
    movesPerSlot: z.int().min(1).optional(),
    movesPerDay: z.int().min(1).optional(),
    windows: z.array(WindowText).optional(),
    soak: DurationText.optional(),
  }),
});
const check = structureOf(Config, AMOUNT_RULES);

/** What an agent does, by a file in its own cluster: nothing that a service says changes it. */
export interface AgentConfig {
  readonly service: { readonly url: string; readonly deployment: string };
  /** How often the service is told of changes at most. */
  readonly snapshotSeconds: number;
  readonly prices: GivenPrices;
  /** If set, snapshots include the probes' measurements. */
  readonly network?: MonitorConfig;
  readonly policy: Policy;
  /** What every run keeps to between its slots. */
  readonly terms: Terms;
}

const SNAPSHOT_SECONDS = 300;

/** @throws Failure that names all errors, each with its place */
export function agentConfig(file: string): AgentConfig {
  const given = readFile(file);
  const errors = new ErrorList();
  check(given, [], errors);
  if (errors.total > 0) throw new Failure(errorText(file, inDocumentOrder(given, '', [errors])), 2);
  const {
    service,
    prices,
    network,
    snapshotSeconds = SNAPSHOT_SECONDS,
    emptied,
    open,
    policy,
  } = given as z.infer<typeof Config>;
  const { windows, soak, ...limits } = policy;
  return {
    service,
    snapshotSeconds,
    prices: (prices ?? {}) as GivenPrices,
    ...(network && { network }),
    policy: limits,
    terms: {
      ...(windows && { windows }),
      ...(soak !== undefined && { soak: parseDuration(soak) ?? 0 }),
      ...(open && { open }),
      ...(emptied && { emptied }),
    },
  };
}

/** `--config`: a settings file supplies the flags that are not given. */

import { dirname, isAbsolute, join } from 'node:path';
import { recordAt } from '../../src/input/record.ts';
import { serves } from '../../src/model/options/goals.ts';
import { type Inherited, inherited } from '../../src/model/options/inherit.ts';
import type { Options } from '../../src/model/options.ts';
import { ErrorList } from '../../src/model/values/error-list.ts';
import { splitOptions } from '../../src/planning/settings/combine.ts';
import { flagName } from '../../src/planning/settings/flags.ts';
import { readSettingsFile } from '../../src/planning/settings/read.ts';
import { Failure } from '../terminal/failure.ts';
import { valueFlag } from '../terminal/flags.ts';
import { errorText } from '../terminal/input-errors.ts';
import { readDocument } from './files.ts';
import { optionsOf } from './request-arguments.ts';

export const CONFIG_FLAGS = {
  config: valueFlag('FILE', 'prices, catalog, usage and planning settings as YAML; flags override them'),
} as const;

interface Sources {
  readonly config?: string | undefined;
  readonly prices?: string | undefined;
  /** Empty for the types of `prices`, or the built-in ones. */
  readonly catalog?: string | undefined;
  readonly opencost?: string | undefined;
  readonly prometheus?: string | undefined;
}

export interface Configured {
  /** The options of the settings file. */
  readonly configured?: Options;
  /** Which of its settings do not serve the goal of the flags. */
  readonly standing?: Omit<Inherited<unknown>, 'kept'>;
  /** The name of the settings file, if it has no content. */
  readonly emptyConfig?: string;
}

/** The flags' values, completed from the file of `--config`. @throws Failure */
export function withConfig<Values extends Sources>(values: Values): Values & Sources & Configured {
  const { config: file } = values;
  if (file === undefined) return values;
  const document = readDocument(file);
  // A path in `from` is read like the flag's, so it is no option yet.
  const { from, ...settings } = recordAt(document);
  const read = readSettingsFile(typeof from === 'string' ? settings : document);
  if ('errors' in read) throw new Failure(errorText(file, read), 2);
  const { $schema: _, options: all, ...besides } = read;
  const { kept, ...standing } = inherited({ ...besides, ...all }, askedOptions(values));
  const {
    options,
    prices,
    catalog,
    network,
    usage = {},
    unpin,
    offer,
    ...others
  } = splitOptions({ ...kept, options: {} }, new ErrorList());
  const path = (name: string | undefined): string | undefined =>
    name === undefined || isAbsolute(name) ? name : join(dirname(file), name);
  const flags = {
    ...Object.fromEntries(Object.entries(others).map(([name, value]) => [flagName(name), value])),
    // A catalog that is left out still prices the running nodes.
    prices: path(
      prices ??
        (typeof read.catalog === 'string' && !catalog
          ? pricesFileOf({ ...others, catalog: read.catalog })
          : undefined),
    ),
    catalog: typeof catalog === 'string' ? path(catalog) : catalog ? '' : undefined,
    network: path(network),
    from: typeof from === 'string' && serves(standing.goal, 'from') ? path(from) : undefined,
    usage: usage.source,
    'usage-window': usage.window,
    'usage-selector': usage.selector,
    unpin: unpin?.length ? unpin : undefined,
    offer: offer?.length ? offer.join(',') : undefined,
  };
  const defaults = Object.fromEntries(Object.entries(flags).filter(([, value]) => value !== undefined));
  // A bare --catalog asks for the file's catalog, and does not replace it.
  const named = values.catalog === '' && { catalog: flags.catalog ?? '' };
  return {
    ...defaults,
    ...values,
    ...named,
    configured: options,
    standing,
    ...(!document && { emptyConfig: file }),
  };
}

/** The options that the flags state. Manifests ask for room. @throws UsageError */
export function askedOptions(values: object): Options {
  return { ...optionsOf(values), ...('add' in values && values.add !== undefined && { makeRoom: true }) };
}

/** As `withConfig`, for a command that reads the cluster as `plan` did. @throws Failure */
export function withConfiguredPrices<Values extends Sources>(values: Values): Values & Configured {
  const all = withConfig(values);
  return { ...all, prices: pricesFileOf(all) };
}

/** A catalog also prices the running nodes, unless something else does. */
export function pricesFileOf({ prices, opencost, prometheus, catalog }: Sources): string | undefined {
  return prices ?? ((opencost ?? prometheus) === undefined && catalog ? catalog : undefined);
}

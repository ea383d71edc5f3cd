/**
 * Sorts devices into kinds, without evaluating CEL. A kind is a driver, a capacity, and the values of the attributes that
 * the selectors in use name. No such selector can tell two devices of one kind apart.
 */

import { type JsonRecord, recordAt, sortedText } from '../../input/record.ts';
import { deviceResource } from '../objects/claims.ts';
import type { Stock } from './slices.ts';

/** The expressions that a request and its class apply. */
export interface Selection {
  readonly own: readonly string[];
  readonly ofClass: readonly string[];
}

/** A stock whose devices are all of one kind. Among several kinds, the scheduler may take another than the plan did. */
export interface UniformStock extends Stock {
  /** The resource that stands for the kind. */
  readonly resource: string;
}

/** An expression that goes through all attributes, or builds a name, may read one that it does not spell out. */
const READS_ANY = /attributes\s*(\[[^\]]*\]\s*)?\.\s*(all|exists|exists_one|map|filter)\b|\[[^\]]*\+[^\]]*\]/;

/**
 * @param selections those in use, by key
 * @returns the uniform stocks, and the keys of the selections that are for particular devices. These split no kind.
 */
export function sortIntoKinds(
  stocks: readonly Stock[],
  selections: ReadonlyMap<string, Selection>,
): { uniform: UniformStock[]; particular: Set<string> } {
  const all = [...selections];
  const ofClasses = wordsIn(all.flatMap(([, { ofClass }]) => ofClass));
  const identifying = identifyingAttributes(stocks).difference(ofClasses);
  const particular = new Set(
    all.flatMap(([key, { own, ofClass }]) =>
      !wordsIn(own).isDisjointFrom(identifying) || [...own, ...ofClass].some((text) => READS_ANY.test(text))
        ? key
        : [],
    ),
  );
  const named = wordsIn(all.flatMap(([key, { own }]) => (particular.has(key) ? [] : own))).union(ofClasses);
  const traitsOf = (device: JsonRecord): string =>
    sortedText([
      Object.fromEntries(attributesOf(device).filter(([key]) => named.has(wordOf(key)))),
      device['capacity'],
    ]);
  const uniform = stocks.flatMap((stock) => {
    const [traits, other] = new Set(stock.devices.values().map(traitsOf));
    return traits && !other ? { ...stock, resource: deviceResource(stock.driver, traits) } : [];
  });
  return { uniform, particular };
}

/**
 * The attributes that differ within most nodes, or between all devices of a driver, such as an index or a UUID. A mixed
 * node must not make a model's name look like one. A wrong answer is safe, because any other attribute splits kinds.
 */
function identifyingAttributes(stocks: readonly Stock[]): Set<string> {
  const ofOneSize = stocks.filter(
    ({ devices }) => new Set(devices.values().map(({ capacity }) => sortedText(capacity))).size === 1,
  );
  const ofDriver = (some: readonly Stock[]): string[] => {
    const byNode = some.map(({ devices }) => [...devices.values()]);
    const all = byNode.flat();
    return [...new Set(all.flatMap(attributesOf).map(([key]) => key))].filter((key) => {
      const valueIn = (device: JsonRecord): unknown => recordAt(device, 'attributes')[key];
      const distinct = (devices: readonly JsonRecord[]): number =>
        new Set(devices.map((device) => sortedText(valueIn(device)))).size;
      const telling = byNode.filter((devices) => devices.length > 1 && devices.some(valueIn));
      const varying = telling.filter((devices) => distinct(devices) > 1);
      const isCommon = 2 * varying.length > telling.length;
      const isPosition = varying.some((devices) => isPositional(key, valueIn(devices[0])));
      return isCommon || isPosition || (all.length > 1 && distinct(all) === all.length);
    });
  };
  const byDriver = Map.groupBy(ofOneSize, ({ driver }) => driver);
  return new Set(byDriver.values().flatMap(ofDriver).map(wordOf));
}

/** A number or a standard attribute names no model. One such as a NUMA node may differ only within large nodes. */
function isPositional(key: string, value: unknown): boolean {
  return key.startsWith('resource.kubernetes.io/') || 'int' in recordAt(value);
}

function attributesOf(device: JsonRecord): [string, unknown][] {
  return Object.entries(recordAt(device, 'attributes'));
}

function wordsIn(expressions: readonly string[]): Set<string> {
  return new Set(expressions.flatMap((expression) => expression.match(/\w+/g) ?? []));
}

/** `pcieRoot` for `resource.kubernetes.io/pcieRoot`. */
function wordOf(attribute: string): string {
  return attribute.slice(attribute.indexOf('/') + 1);
}

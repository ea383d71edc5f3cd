/** The likely mistakes in the prices that a person gave for a cluster. */
import { builtInType } from '../kubernetes/machines/built-in.ts';
import { folded } from '../kubernetes/machines/names.ts';
import type { ClusterNode } from '../kubernetes/objects/node.ts';
import { Warnings } from '../kubernetes/warnings.ts';
import type { Mistake } from '../model/mistakes/mistake.ts';
import {
  commitmentsOfSeveralClouds,
  fractionalDiscounts,
  monthlyPrices,
  noCommitmentMatches,
  trafficInCents,
} from '../model/mistakes/prices.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { type PriceSources, Prices } from '../prices/sources.ts';
import type { CatalogSettings } from './alternatives.ts';

export interface PriceSettings extends PriceSources, Pick<CatalogSettings, 'catalog'> {
  /** Whether the request may open nodes, if that is known. Prices and commitments may then name types that do not run. */
  opensNodes?: boolean | undefined;
}

/** Turns the name of a family of AWS or Google into that of one of its types. */
const SIZES = ['.xlarge', '-standard-4'];

/** @returns mistakes with paths within the price file */
export function priceMistakes(
  snapshot: Snapshot,
  nodes: readonly ClusterNode[],
  settings: PriceSettings,
): Mistake[] {
  const { nodePrices = {}, commitments } = settings;
  const ofFile = new Prices({ ...settings, nodeTotalHourlyCost: [] }, new Warnings());
  const isNamed = (name: string): boolean => Object.hasOwn(nodePrices, name);
  const { annotated = [], listed = [] } = Object.groupBy(nodes, (node) => {
    if (isNamed(node.name)) return 'listed';
    return node.statedPrice !== undefined ? 'annotated' : ofFile.isStated(node) ? 'listed' : 'unwritten';
  });
  // Nodes of one type share a row, so the first speaks for all.
  const monthly = (some: readonly ClusterNode[], field: string): Mistake[] => {
    const names = new Set(some.map(({ name }) => name));
    return monthlyPrices({ ...snapshot, nodes: snapshot.nodes.filter(({ name }) => names.has(name)) })
      .slice(0, 1)
      .map((mistake) => ({ ...mistake, path: [field] }));
  };
  return [
    ...monthly(listed, Object.keys(nodePrices).length > 0 ? 'nodePrices' : 'prices'),
    ...monthly(annotated, 'objects'),
    ...trafficInCents(settings),
    ...noPriceMatches(nodes, settings),
    ...fractionalDiscounts({ commitments }),
    ...commitmentsOfSeveralClouds({ nodes: snapshot.nodes, commitments }),
    ...noCommitmentMatches({
      nodes: settings.opensNodes === false ? snapshot.nodes : withOtherTypes(snapshot, settings),
      commitments,
    }),
  ];
}

/** Rows that price a catalog's types need not match a running node. */
export function noPriceMatches(nodes: readonly ClusterNode[], settings: PriceSettings): Mistake[] {
  const prices = new Prices(settings, new Warnings());
  if (nodes.some((node) => prices.isStated(node))) return [];
  const [node] = nodes;
  const running = new Set(nodes.map(({ instanceType = '' }) => folded(instanceType)));
  const offered = new Set(settings.catalog?.prices?.map(({ instanceType }) => folded(instanceType)));
  const rows = (settings.prices ?? []).filter(({ pricePerHour }) => pricePerHour !== undefined);
  const isForNewNodes = ({ instanceType, cpu }: (typeof rows)[number]): boolean =>
    !running.has(folded(instanceType)) &&
    (offered.has(folded(instanceType)) || cpu !== undefined || settings.opensNodes === true);
  if (!node || rows.some(isForNewNodes) || rows.length + Object.keys(settings.nodePrices ?? {}).length === 0)
    return [];
  const needs = prices.describe(node);
  return [
    {
      path: [rows.length > 0 ? 'prices' : 'nodePrices'],
      message: `No price matches any node, such as ${node.name} (${needs}). Correct the prices, or leave them out to plan with estimates`,
    },
  ];
}

/** The nodes, and in each of their places one of every real type that a commitment names, which a plan could open. */
function withOtherTypes(
  { nodes }: Snapshot,
  { commitments = [], prices = [], catalog }: PriceSettings,
): Snapshot['nodes'] {
  const listed = new Set(
    [...prices, ...(catalog?.prices ?? [])].map(({ instanceType }) => folded(instanceType)),
  );
  const types = commitments
    .flatMap(({ instanceType, family }) => instanceType ?? SIZES.map((size) => `${family}${size}`))
    .filter((type) => builtInType(type) || listed.has(folded(type)));
  const places = [...new Map(nodes.map((node) => [node.location, node])).values()];
  return [
    ...nodes,
    ...places.flatMap((node) =>
      types.map((type) => ({
        ...node,
        labels: { ...node.labels, 'node.kubernetes.io/instance-type': type },
      })),
    ),
  ];
}

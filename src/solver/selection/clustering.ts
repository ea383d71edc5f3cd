/** Something to be clustered. Points of different kinds are separated before any others. */
export interface Point {
  readonly kind: string;
  readonly position: readonly number[];
  readonly weight: number;
}

interface Cluster {
  readonly members: number[];
  /** Weighted squared deviation along the axis on which it is largest. */
  readonly spread: number;
  readonly axis: number;
  readonly mean: number;
}

/** At most `most` clusters, as indices of points: by kind, then by bisecting the widest until there are `enough`. */
export function cluster(points: readonly Point[], most: number, enough = most): number[][] {
  const weightOf = (members: number[]): number => members.reduce((sum, i) => sum + points[i].weight, 0);
  const kinds = [...Map.groupBy(points.keys(), (i) => points[i].kind).values()]
    .map((members) => ({ members, weight: weightOf(members) }))
    .sort((a, b) => b.weight - a.weight)
    .map(({ members }) => members);
  const rare = kinds.splice(points.length <= most ? most : Math.floor(most * 0.75)).flat();
  const clusters = [...kinds, ...(rare.length > 0 ? [rare] : [])].map((members) => measure(points, members));
  while (clusters.length > 0 && clusters.length < enough) {
    clusters.sort((a, b) => b.spread - a.spread);
    const { members, spread, axis, mean } = clusters[0];
    const halves = [...Map.groupBy(members, (i) => points[i].position[axis] > mean).values()];
    if (spread < 1e-12 || halves.length < 2) break;
    clusters.splice(0, 1, ...halves.map((half) => measure(points, half)));
  }
  return clusters.map(({ members }) => members);
}

function measure(points: readonly Point[], members: number[]): Cluster {
  let widest: Cluster = { members, spread: 0, axis: 0, mean: 0 };
  for (const axis of points[members[0]].position.keys()) {
    let [total, sum, squares] = [0, 0, 0];
    for (const i of members) {
      const { weight, position } = points[i];
      total += weight;
      sum += weight * position[axis];
      squares += weight * position[axis] * position[axis];
    }
    const spread = squares - (sum * sum) / total;
    if (spread > widest.spread) widest = { members, spread, axis, mean: sum / total };
  }
  return widest;
}

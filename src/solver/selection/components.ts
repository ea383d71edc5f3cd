/** Labels the connected components of a graph by union-find: each vertex gets the lowest vertex of its component. */
export function componentsOf(vertices: number, edges: readonly (readonly [number, number])[]): number[] {
  const parent = Array.from({ length: vertices }, (_, v) => v);
  const rootOf = (v: number): number => {
    let root = v;
    while (parent[root] !== root) root = parent[root] = parent[parent[root]];
    return root;
  };
  for (const edge of edges) {
    const roots = edge.map(rootOf);
    parent[Math.max(...roots)] = Math.min(...roots);
  }
  return parent.map((_, v) => rootOf(v));
}

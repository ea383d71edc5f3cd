/** Among options, `alpha` is short for a weighted objective. It is spelled out first, so nothing stores the short form. */

/** Takes options that are not validated yet. An `alpha` that contradicts the objective stays, and validation refuses it. */
export function withAlphaInObjective<Given>(options: Given): Given {
  if (Object(options).alpha === undefined) return options;
  const { alpha, objective = { kind: 'weighted' }, ...others } = Object(options);
  const { kind, alpha: stated = alpha } = Object(objective);
  if (kind !== 'weighted' || !isSameNumber(stated, alpha)) return options;
  return { ...others, objective: { ...objective, alpha } } as Given;
}

function isSameNumber(...values: [unknown, unknown]): boolean {
  const [first, second] = values.map((value) =>
    typeof value === 'string' && value.trim() ? Number(value) : value,
  );
  return values[0] === values[1] || first === second;
}

const FEASIBILITY = 1e-8;
const SMALLEST_PIVOT = 1e-8;
const NEGLIGIBLE = 1e-14;
/** A dual ray is followed this far, so that an infeasible program gets a bound above any cutoff. */
const RAY_LENGTH = 1e7;
/** Relative error allowed for in the sums of `bound`: above 2^-53 times the longest of them. */
const ROUNDING = 1e-11;

/**
 * A dense dual simplex with bound flipping, for programs of few rows that are solved again and again after small
 * changes. Every variable has finite bounds, so any basis can be made dual feasible and is a warm start. Variables
 * 0 … columns − 1 are the columns; each row's activity is a further variable. Costs and rows should be scaled to about 1.
 */
export class DualSimplex {
  readonly lower: number[];
  readonly upper: number[];
  /** The solution, [variable]. */
  readonly value: number[];
  /** Multiplications so far. */
  operations = 0;
  readonly #cost: Float64Array;
  readonly #rows: Float64Array[] = [];
  /** Each basic variable in terms of the non-basic ones. */
  readonly #tableau: Float64Array[] = [];
  readonly #basic: number[] = [];
  readonly #nonBasic: Int32Array;
  readonly #reduced: Float64Array;
  readonly #ratio: Float64Array;
  readonly #support: Int32Array;
  #ray: { row: number; sign: number } | undefined;

  constructor(cost: Float64Array, lower: Iterable<number>, upper: Iterable<number>) {
    this.#cost = cost;
    this.lower = [...lower];
    this.upper = [...upper];
    this.value = [...this.lower];
    this.#nonBasic = Int32Array.from(cost.keys());
    // Perturbed against cycling. `bound` uses the true costs.
    this.#reduced = cost.map((one, j) => one + 1e-10 * (1 + ((j * 7919) % 101) / 101));
    this.#support = new Int32Array(cost.length);
    this.#ratio = new Float64Array(cost.length);
  }

  /** Adds lower ≤ row · x ≤ upper. @returns the variable of its activity */
  addRow(row: Float64Array, lower: number, upper: number): number {
    const columns = row.length;
    const line = new Float64Array(columns);
    let activity = 0;
    for (let j = 0; j < columns; j++) {
      if (this.#nonBasic[j] < columns) line[j] = row[this.#nonBasic[j]];
      activity += row[j] * this.value[j];
    }
    for (const [i, variable] of this.#basic.entries())
      if (variable < columns && row[variable] !== 0) this.#addMultiple(line, this.#tableau[i], row[variable]);
    this.#rows.push(row);
    this.#tableau.push(line);
    this.#basic.push(this.value.length);
    this.lower.push(lower);
    this.upper.push(upper);
    return this.value.push(activity) - 1;
  }

  /** Continues from the current basis, with the bounds as they are now. */
  solve(pivots: number): 'optimal' | 'infeasible' | 'limit' {
    this.#ray = undefined;
    for (let j = 0; j < this.#nonBasic.length; j++) {
      const variable = this.#nonBasic[j];
      const reduced = this.#reduced[j];
      const isHigh = Math.abs(reduced) < 1e-13 ? this.value[variable] >= this.upper[variable] : reduced < 0;
      this.#shift(j, isHigh ? this.upper[variable] : this.lower[variable]);
    }
    this.operations += 4 * this.#nonBasic.length;
    for (let pivot = 0; pivot < pivots; pivot++) {
      const row = this.#leavingRow();
      if (row < 0) return 'optimal';
      if (!this.#restore(row)) return 'infeasible';
    }
    return 'limit';
  }

  /** The dual value of each row; after `infeasible`, far along the ray that shows it. */
  duals(): Float64Array {
    const columns = this.#cost.length;
    const duals = new Float64Array(this.#rows.length);
    const ray = this.#ray;
    for (let j = 0; j < columns; j++) {
      if (this.#nonBasic[j] < columns) continue;
      const along = ray ? RAY_LENGTH * ray.sign * this.#tableau[ray.row][j] : 0;
      duals[this.#nonBasic[j] - columns] = this.#reduced[j] - along;
    }
    if (ray && this.#basic[ray.row] >= columns) duals[this.#basic[ray.row] - columns] = RAY_LENGTH * ray.sign;
    return duals;
  }

  /**
   * A lower bound by weak duality, from the original rows (Neumaier and Shcherbina, 2004). It holds for any duals, so
   * errors in the tableau can weaken it but never make it wrong.
   */
  bound(): number {
    const columns = this.#cost.length;
    const reduced = this.#cost.slice();
    const magnitude = this.#cost.map(Math.abs);
    let bound = 0;
    let error = 0;
    for (const [i, dual] of this.duals().entries()) {
      if (dual === 0) continue;
      const term = dual * (dual > 0 ? this.lower : this.upper)[columns + i];
      bound += term;
      error += Math.abs(term);
      const row = this.#rows[i];
      for (let j = 0; j < columns; j++) {
        reduced[j] -= dual * row[j];
        magnitude[j] += Math.abs(dual * row[j]);
      }
      this.operations += 2 * columns;
    }
    for (let j = 0; j < columns; j++) {
      bound += reduced[j] * (reduced[j] > 0 ? this.lower[j] : this.upper[j]);
      error += magnitude[j] * this.upper[j];
    }
    const safe = bound - ROUNDING * error;
    return Number.isFinite(safe) ? safe : Number.NEGATIVE_INFINITY;
  }

  #leavingRow(): number {
    let row = -1;
    let worst = FEASIBILITY;
    for (let i = 0; i < this.#basic.length; i++) {
      const variable = this.#basic[i];
      const value = this.value[variable];
      const excess = Math.max(this.lower[variable] - value, value - this.upper[variable]);
      if (excess <= worst) continue;
      worst = excess;
      row = i;
    }
    return row;
  }

  /** Brings the basic variable of a row to the bound that it violates. @returns whether that is possible */
  #restore(row: number): boolean {
    const leaving = this.#basic[row];
    const line = this.#tableau[row];
    const sign = this.value[leaving] < this.lower[leaving] ? 1 : -1;
    const goal = sign > 0 ? this.lower[leaving] : this.upper[leaving];
    for (const j of this.#candidates(line, sign)) {
      const variable = this.#nonBasic[j];
      const missing = goal - this.value[leaving];
      const reach = Math.abs(line[j]) * (this.upper[variable] - this.lower[variable]);
      if (reach < Math.abs(missing) - FEASIBILITY) {
        this.#shift(j, sign * line[j] > 0 ? this.upper[variable] : this.lower[variable]);
        continue;
      }
      this.#shift(j, this.value[variable] + missing / line[j]);
      this.value[leaving] = goal;
      this.#pivot(row, j);
      return true;
    }
    this.#ray = { row, sign };
    return false;
  }

  /** Non-basic variables that can help, by rising ratio. The first is usually enough, so the rest is sorted late. */
  *#candidates(line: Float64Array, sign: number): Generator<number> {
    const ratio = this.#ratio;
    const found: number[] = [];
    let first = -1;
    for (let j = 0; j < line.length; j++) {
      const slope = sign * line[j];
      if (Math.abs(slope) < SMALLEST_PIVOT) continue;
      const variable = this.#nonBasic[j];
      if (this.value[variable] === (slope > 0 ? this.upper[variable] : this.lower[variable])) continue;
      ratio[j] = (Math.abs(this.#reduced[j]) + 1e-12) / Math.abs(slope);
      found.push(j);
      if (first < 0 || ratio[j] < ratio[first]) first = j;
    }
    this.operations += 8 * line.length + 300;
    if (first < 0) return;
    yield first;
    this.operations += 100 * found.length;
    yield* found.sort((a, b) => ratio[a] - ratio[b]).slice(1);
  }

  #shift(j: number, value: number): void {
    const change = value - this.value[this.#nonBasic[j]];
    if (change === 0) return;
    this.value[this.#nonBasic[j]] = value;
    for (let i = 0; i < this.#basic.length; i++) this.value[this.#basic[i]] += change * this.#tableau[i][j];
    this.operations += 3 * this.#basic.length;
  }

  #pivot(row: number, column: number): void {
    const line = this.#tableau[row];
    const inverse = 1 / line[column];
    for (let j = 0; j < line.length; j++) line[j] *= -inverse;
    line[column] = inverse;
    // Most entries of a flow program's line are zero.
    const support = this.#support;
    let entries = 0;
    for (let j = 0; j < line.length; j++) if (Math.abs(line[j]) > NEGLIGIBLE) support[entries++] = j;
    for (let i = 0; i <= this.#tableau.length; i++) {
      if (i === row) continue;
      const other = i < this.#tableau.length ? this.#tableau[i] : this.#reduced;
      const factor = other[column];
      other[column] = 0;
      if (Math.abs(factor) <= NEGLIGIBLE) continue;
      for (let at = 0; at < entries; at++) other[support[at]] += factor * line[support[at]];
      this.operations += line.length;
    }
    [this.#basic[row], this.#nonBasic[column]] = [this.#nonBasic[column], this.#basic[row]];
  }

  #addMultiple(sum: Float64Array, line: Float64Array, factor: number): void {
    for (let j = 0; j < sum.length; j++) sum[j] += factor * line[j];
    this.operations += sum.length;
  }
}

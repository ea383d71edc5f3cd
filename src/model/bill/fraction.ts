import { gcd } from '../decimal.ts';

/** An exact non-negative rational number, for shares of nodes that commitments cover. */
export class Fraction {
  static readonly ZERO = new Fraction(0n);
  static readonly ONE = new Fraction(1n);
  readonly numerator: bigint;
  readonly denominator: bigint;

  constructor(numerator: bigint, denominator = 1n) {
    const common = denominator === 1n ? 1n : gcd(numerator, denominator);
    this.numerator = numerator / common;
    this.denominator = denominator / common;
  }

  static sum(terms: Iterable<Fraction>): Fraction {
    let total = Fraction.ZERO;
    for (const term of terms) total = total.plus(term);
    return total;
  }

  plus({ numerator, denominator }: Fraction): Fraction {
    return new Fraction(
      this.numerator * denominator + numerator * this.denominator,
      this.denominator * denominator,
    );
  }

  /** The other must not be larger. */
  minus({ numerator, denominator }: Fraction): Fraction {
    return new Fraction(
      this.numerator * denominator - numerator * this.denominator,
      this.denominator * denominator,
    );
  }

  times({ numerator, denominator }: Fraction): Fraction {
    return new Fraction(this.numerator * numerator, this.denominator * denominator);
  }

  over({ numerator, denominator }: Fraction): Fraction {
    return new Fraction(this.numerator * denominator, this.denominator * numerator);
  }

  compare({ numerator, denominator }: Fraction): number {
    return Math.sign(Number(this.numerator * denominator - numerator * this.denominator));
  }

  get isZero(): boolean {
    return this.numerator === 0n;
  }

  /** Rounds down to a multiple of the step. */
  floor(step = 1n): bigint {
    return (this.numerator / (this.denominator * step)) * step;
  }

  /** Rounds up to a multiple of the step. */
  ceil(step = 1n): bigint {
    const divisor = this.denominator * step;
    return ((this.numerator + divisor - 1n) / divisor) * step;
  }

  toString(): string {
    return `${this.numerator}/${this.denominator}`;
  }
}

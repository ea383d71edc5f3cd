import { z } from 'zod';
import { parseMoney } from '../decimal.ts';
import { parseQuantity } from '../quantity.ts';

/** Amounts in the public formats. */

/** Microseconds, up to one hour. */
export const Microseconds = z.int().min(0).max(3_600_000_000);

export const Quantity = z
  .union([z.string(), z.number()])
  .refine((value) => (parseQuantity(value) ?? -1n) >= 0n, 'not a non-negative Kubernetes quantity')
  .meta({
    id: 'Quantity',
    description:
      'A non-negative Kubernetes quantity: "500m", "16Gi", "1.5", 2. cpu is rounded up to millicores, other resources to whole units. Numbers of more than 15 digits must be strings.',
    type: ['string', 'number'],
    maxLength: 64,
    pattern: '^\\+?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$',
    minimum: 0,
    examples: ['500m', '16Gi', 2],
  });

export const Money = z
  .union([z.string(), z.number()])
  .refine(
    (value) => (parseMoney(value) ?? -1n) >= 0n,
    'not a non-negative plain decimal with at most 12 digits before and after the point',
  )
  .meta({
    id: 'Money',
    description:
      'An exact amount of money in the currency of the snapshot, as a plain decimal. Numbers of more than 15 digits must be strings.',
    type: ['string', 'number'],
    pattern: '^\\+?0*([0-9]{1,12}(\\.([0-9]{0,12}0*))?|\\.[0-9]{1,12}0*)$',
    maxLength: 64,
    minimum: 0,
    examples: ['0.192', 10],
  });

/** An amount in a response. It is a string, so that no digit is lost. */
export const Amount = z
  .string()
  .max(64)
  .regex(/^-?\d+(\.\d+)?$/, 'not a plain decimal')
  .meta({ id: 'Amount', description: 'An exact decimal.', examples: ['0.192'] });

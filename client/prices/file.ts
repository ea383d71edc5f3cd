import type { PriceBook } from '../../src/prices/format.ts';
import { parsePrices } from '../../src/prices/parse.ts';
import { failureIn, readText } from '../input/files.ts';

/** Reads a price file or a catalog. @throws Failure */
export function readPriceFile(file: string, warn: (text: string) => void): PriceBook {
  try {
    return parsePrices(readText(file), (text) => warn(`${file}: ${text}`));
  } catch (error) {
    throw failureIn(file, error);
  }
}

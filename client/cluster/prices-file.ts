// biome-ignore lint/performance/noBarrelFile: released programs import these names from this path.
export { type GivenPrices, Prices, readPrices } from '../../src/prices/format.ts';

// biome-ignore-all lint/performance/noBarrelFile: the entry point of the package
export {
  type Files,
  paginate,
  type ReportOptions,
  Restow,
  type RestowOptions,
  type Settings,
  type WaitOptions,
} from './client.ts';
export { ConnectionError, JobFailedError, RestowError } from './errors.ts';
export { type RestowEvent, verifyEvent } from './events.ts';
export type * from './generated/types.gen.ts';

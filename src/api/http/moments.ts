import { z } from '@hono/zod-openapi';

/** A timestamp in a response: RFC 3339, UTC. */
export const Moment = z.iso.datetime().describe('RFC 3339, UTC.');

/** @param time milliseconds since 1970 */
export function moment(time: number): string {
  return new Date(time).toISOString();
}

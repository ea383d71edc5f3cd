import { Webhook } from 'standardwebhooks';
import type { EventType } from './generated/types.gen.ts';

export interface RestowEvent {
  type: EventType;
  timestamp: string;
  data: Partial<Record<'deployment' | 'plan' | 'job' | 'snapshot' | 'subscription', string>>;
}

/**
 * Verifies the signature and age of an event, and parses it.
 * @param body the raw request body
 * @throws if the event is forged or more than five minutes old
 */
export function verifyEvent(
  secret: string,
  body: string,
  headers: Headers | Record<string, string | string[] | undefined>,
): RestowEvent {
  const fields = headers instanceof Headers ? Object.fromEntries(headers) : headers;
  return new Webhook(secret).verify(body, fields as Record<string, string>) as RestowEvent;
}

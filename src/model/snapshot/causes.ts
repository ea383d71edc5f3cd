/** The codes and subjects beside our sentences. Views and programs read these, never the sentences. */
import { z } from 'zod';
import { LIMITS } from '../limits.ts';

export const MAX_CODE_LENGTH = 100;
const Code = z.string().min(1).max(MAX_CODE_LENGTH);
export const MAX_PINS = 100;
export const MAX_SUBJECT_LENGTH = 2_000;
const Subject = z.string().max(MAX_SUBJECT_LENGTH);

const Pin = z
  .strictObject({
    code: Code.describe('Such as `job` or `disruption-budget`.'),
    subject: Subject.optional().describe('The object that causes the pin, unless it is the pod itself.'),
  })
  .meta({ id: 'Pin' });
export type Pin = z.infer<typeof Pin>;

export const Pins = z
  .array(Pin)
  .meta({ maxItems: MAX_PINS })
  .describe('The causes that `movableReason` names, from which a report derives its remedies.');

export const OfferNote = z
  .strictObject({
    code: Code.describe('Such as `estimated-offers`, or `catalog` for a note without a code of its own.'),
    subject: Subject.optional().describe('The node group that it concerns.'),
    message: z.string().max(2_000).describe('A text for people. Its wording may change.'),
  })
  .meta({ id: 'OfferNote' });
export type OfferNote = z.infer<typeof OfferNote>;

/** Optional fields of the warnings of snapshots, plans and reports. */
export const WARNING_FACTS = {
  cause: Code.optional().describe('The exact cause, where `code` stands for several. Default: `code`.'),
  workloads: z
    .array(Subject)
    .meta({ maxItems: LIMITS.workloads })
    .optional()
    .describe('The workloads that it concerns, where `subject` is not their name.'),
  omitted: z
    .int()
    .min(1)
    .optional()
    .describe('At the end of a long list: how many warnings this one stands for.'),
};

/** A snapshot's warnings lack this field, because its author wrote them. */
export const ADVISED_FLAGS = z
  .array(z.string())
  .meta({ maxItems: 2 })
  .optional()
  .describe('A flag of `restow plan` that `message` advises, and its value.');

/** A warning from reading the input. Plain text is a cause of its own. */
export type Notice = string | { readonly cause: string; readonly message: string };

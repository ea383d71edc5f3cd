import { z } from '@hono/zod-openapi';
import { parseDays } from '../../planning/settings/text.ts';

export const JobName = z
  .string()
  .min(1)
  .max(200)
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it refuses.
  .regex(/^[^\u0000-\u001f]*$/, 'not free of control characters');

const LabelText = z
  .string()
  .max(63)
  .regex(/^([A-Za-z0-9]([\w.-]*[A-Za-z0-9])?)?$/, 'not a label value');

/** What a request may say about its job. */
export const JOB_FIELDS = {
  name: JobName.optional().describe('A name for the job, which need not be unique.'),
  labels: z
    .record(
      z
        .string()
        .max(317)
        .regex(/^[A-Za-z0-9]([\w./-]*[A-Za-z0-9])?$/, 'not a label key'),
      LabelText,
    )
    .meta({ maxProperties: 32 })
    .optional()
    .describe('Labels to filter jobs by, spelled as in Kubernetes.'),
  timeLimit: z
    .string()
    .max(32)
    .refine((text) => isTimeLimit(parseDays(text)), 'not a duration from 1ms to 7d, such as 30s')
    .optional()
    .describe(
      'Stop the job with its best plan after it has run this long, such as `30s`. That plan is not cached.',
    ),
};

function isTimeLimit(milliseconds = 0): boolean {
  return milliseconds >= 1 && milliseconds <= 7 * 86_400_000;
}

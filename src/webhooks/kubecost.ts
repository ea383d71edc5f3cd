import { z } from 'zod';
import { summaryOf } from './alert.ts';
import { readAs, type Source } from './source.ts';

/** Kubecost sends alerts in the webhook formats of Slack and Microsoft Teams, which hold only prose. */
const Message = z.object({
  text: z.string().nullish(),
  title: z.string().nullish(),
  summary: z.string().nullish(),
  attachments: z
    .array(
      z.object({ title: z.string().nullish(), text: z.string().nullish(), fallback: z.string().nullish() }),
    )
    .nullish(),
  blocks: z.array(z.object({ text: z.object({ text: z.string() }).nullish() })).nullish(),
});

const Payload = Message.refine((message) => textOf(message) !== '', 'the message contains no text');

function textOf({ text, title, summary, attachments, blocks }: z.infer<typeof Message>): string {
  const attached = (attachments ?? []).flatMap((each) => [each.title, each.text, each.fallback]);
  return summaryOf(text, title, summary, ...attached, ...(blocks ?? []).map((block) => block.text?.text));
}

export const kubecost: Source = {
  needs: [],
  read(payload) {
    const message = readAs(Payload, payload);
    return {
      state: 'firing',
      // The message has no ID, so its text identifies the alert.
      identities: [JSON.stringify(payload)],
      summary: textOf(message),
      at: null,
      percentOfBudget: null,
    };
  },
  example: { text: 'Kubecost budget alert: namespace shop has spent 92.10 USD of its 100.00 USD this month' },
};

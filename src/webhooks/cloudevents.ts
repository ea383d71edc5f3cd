import { z } from 'zod';
import { percentOf, summaryOf, timeOf } from './alert.ts';
import { readAs, type Source } from './source.ts';

const Amount = z.union([z.string(), z.number()]).nullish().catch(null);

/** A CloudEvent in JSON, for senders without their own source. `data` may add details. */
const Payload = z.object({
  specversion: z.literal('1.0'),
  id: z.string().min(1),
  source: z.string().min(1),
  type: z.string().min(1),
  time: z.string().nullish(),
  subject: z.string().nullish(),
  data: z
    .object({
      status: z.enum(['firing', 'resolved']).nullish().catch(null),
      summary: z.string().nullish().catch(null),
      spent: Amount,
      budget: Amount,
    })
    .nullish()
    .catch(null),
});

export const cloudevents: Source = {
  needs: [],
  // Binary content mode: the attributes are headers, and the body is the data, in any format.
  unwrap(headers, body) {
    const isStructured = /^application\/cloudevents/i.test(headers.get('Content-Type') ?? '');
    if (isStructured || !headers.has('ce-specversion')) return undefined;
    const attributes = [...headers]
      .filter(([name]) => name.startsWith('ce-'))
      .map(([name, value]) => [
        name.slice(3),
        decodeOrKeep(decodeURIComponent, value.replace(/^"(.*)"$/, '$1')),
      ]);
    return {
      ...Object.fromEntries(attributes),
      data: decodeOrKeep(JSON.parse, new TextDecoder().decode(body)),
    };
  },
  read(payload) {
    const { source, id, type, time, subject, data } = readAs(Payload, payload);
    return {
      state: data?.status ?? 'firing',
      identities: [JSON.stringify([source, id])],
      summary: summaryOf(data?.summary, subject, type),
      at: timeOf(time),
      percentOfBudget: percentOf(data?.spent, data?.budget),
    };
  },
  example: {
    specversion: '1.0',
    id: 'b1f7c1de-0b52-4c0c-a9a5-1f2e3d4c5b6a',
    source: '/finops/budgets',
    type: 'com.example.budget.exceeded',
    time: '2026-12-01T08:00:00Z',
    datacontenttype: 'application/json',
    data: { status: 'firing', summary: 'The shop has spent its budget', spent: '104.20', budget: '100' },
  },
};

function decodeOrKeep(decode: (text: string) => unknown, text: string): unknown {
  try {
    return decode(text);
  } catch {
    return text;
  }
}

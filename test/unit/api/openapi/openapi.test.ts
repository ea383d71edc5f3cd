import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { openapiText } from '../../../../scripts/openapi.ts';
import { PROBLEM_MEDIA_TYPE } from '../../../../src/api/http/problem.ts';
import { example } from '../../../../src/api/openapi/examples.ts';
import {
  type Document as Exact,
  reachable,
  receivedSchemas,
  resolve,
  type Schema,
} from '../../../../src/api/openapi/schemas.ts';
import { answerCheck } from '../../../../src/model/check/answer.ts';
import { PlanClaim } from '../../../../src/model/plan.ts';

type Json = Record<string, unknown>;
interface Media {
  schema: Json;
  example?: unknown;
  examples?: Record<string, { value: unknown }>;
}
interface Operation {
  operationId: string;
  summary: string;
  tags: string[];
  requestBody?: { required: boolean; content: Record<string, Media> };
  responses: Record<string, { content?: Record<string, Media> }>;
}
interface Document {
  paths: Record<string, Record<string, Operation>>;
  tags: { name: string }[];
  components: { schemas: Record<string, Json> };
}

const text = openapiText('exact');
const publishedText = openapiText();
const published = JSON.parse(publishedText);
const document: Document = JSON.parse(text);
const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
const { schemas } = document.components;

function examplesOf({ example, examples }: Media): unknown[] {
  return example === undefined ? Object.values(examples ?? {}).map(({ value }) => value) : [example];
}

const mediaOf = ({ requestBody, responses }: Operation): Media[] =>
  [requestBody, ...Object.values(responses)].flatMap((each) => Object.values(each?.content ?? {}));

/** The schemas of all bodies as validators. They are compiled together, and Zod resolves references within `$defs`. */
const bodySchemas = [...new Set(operations.flatMap(mediaOf).map(({ schema }) => JSON.stringify(schema)))];
const validators = z.fromJSONSchema(
  JSON.parse(
    JSON.stringify({
      type: 'object',
      properties: { ...bodySchemas.map((schema) => JSON.parse(schema)) },
      required: Object.keys(bodySchemas),
      $defs: schemas,
    }).replaceAll('#/components/schemas/', '#/$defs/'),
  ),
) as z.ZodObject;
const validator = (schema: Json): z.ZodType => validators.shape[bodySchemas.indexOf(JSON.stringify(schema))];

test('a POST needs a body only where something in it is required', () => {
  for (const { post } of Object.values(document.paths)) {
    const { $ref = '' } = (post?.requestBody?.content['application/json']?.schema ?? {}) as { $ref?: string };
    const schema = schemas[$ref.split('/').at(-1) ?? ''];
    // A request that plans needs one of two fields, or a dump.
    if (
      schema?.['type'] !== 'object' ||
      ['createReport', 'createPlan', 'createJob', 'scorePlaces', 'explainPlan'].includes(
        post?.operationId ?? '',
      )
    )
      continue;
    expect(post?.requestBody?.required ?? false, post?.operationId).toBe(schema['required'] !== undefined);
  }
});

test('openapi/openapi.json matches the routes', () => {
  expect(readFileSync(join(import.meta.dirname, '../../../../openapi/openapi.json'), 'utf8')).toBe(
    publishedText,
  );
});

describe.each(operations.map((operation) => [operation.operationId, operation] as const))(
  '%s',
  (id, operation) => {
    test('has a camelCase name of its own, a summary and one known tag', () => {
      expect(id).toMatch(/^[a-z]+([A-Z][a-z]+)+$/);
      expect(operations.filter(({ operationId }) => operationId === id)).toHaveLength(1);
      expect(operation.summary).not.toBe('');
      expect(document.tags.map(({ name }) => name)).toContain(operation.tags[0]);
      expect(operation.tags).toHaveLength(1);
    });

    test('has an example of every body, and each fits its schema', () => {
      for (const media of mediaOf(operation)) {
        const shown = examplesOf(media);
        expect(shown.length).toBeGreaterThan(0);
        for (const each of shown) expect(validator(media.schema).parse(each)).toEqual(each);
      }
    });

    test('documents its errors as problem details', () => {
      const failures = Object.entries(operation.responses).filter(([status]) => Number(status) >= 400);
      expect(failures.map(([status]) => status)).toContain('500');
      for (const [, { content }] of failures)
        expect(Object.keys(content ?? {})).toEqual([PROBLEM_MEDIA_TYPE]);
    });
  },
);

describe('the schemas', () => {
  test('are all used', () => {
    for (const name of Object.keys(schemas)) expect(text).toContain(`"#/components/schemas/${name}"`);
  });

  test('give every object and every union a name, which generated clients need', () => {
    const anonymous: string[] = [];
    const visit = (value: unknown, path: string) => {
      if (typeof value !== 'object' || value === null) return;
      const isNamed = /^#\/components\/schemas\/\w+$/.test(path);
      if (!isNamed && ('properties' in value || 'oneOf' in value || 'anyOf' in value || 'allOf' in value)) {
        anonymous.push(path);
      }
      for (const [key, each] of Object.entries(value)) {
        if (key === 'properties')
          for (const [name, field] of Object.entries(each)) visit(field, `${path}/${name}`);
        else if (key !== 'example' && key !== 'examples') visit(each, `${path}/${key}`);
      }
    };
    for (const [name, schema] of Object.entries(schemas)) visit(schema, `#/components/schemas/${name}`);
    for (const [name, item] of Object.entries(document.paths)) visit(item, name);
    expect(anonymous).toEqual([]);
  });

  test('tell the members of a tagged union apart by a discriminator, and none is nullable', () => {
    const unions = Object.values(schemas).filter((schema) => 'oneOf' in schema);
    expect(unions).toHaveLength(8);
    for (const union of unions) {
      const propertyName = expect.stringMatching(/^(kind|source)$/);
      expect(union).toMatchObject({ discriminator: { propertyName, mapping: expect.anything() } });
      expect(JSON.stringify(union.oneOf)).not.toContain('null');
    }
  });

  test.each(['Snapshot', 'Options', 'Plan', 'Report'])('describe every field of %s', (root) => {
    const exact: Exact = JSON.parse(text);
    // A type that says only "an amount" or "a quantity" does not describe a field.
    const isDescribed = (field: Schema): boolean => {
      const { description, type, oneOf, anyOf } = resolve(exact, field);
      return Boolean(field.description || (description && (type === 'object' || oneOf || anyOf)));
    };
    const types = reachable(exact, [exact.components.schemas[root]]);
    const lacking = Object.entries(exact.components.schemas)
      .filter(([, schema]) => types.has(schema))
      .flatMap(([type, { properties = {} }]) =>
        Object.entries(properties).flatMap(([name, field]) => (isDescribed(field) ? [] : `${type}.${name}`)),
      );
    expect(types.size).toBeGreaterThan(50);
    expect(lacking).toEqual([]);
  });

  test('accept amounts as text and as numbers', () => {
    for (const name of ['Quantity', 'Money'])
      expect(schemas[name]).toMatchObject({ type: ['string', 'number'] });
    expect(JSON.stringify(schemas['Node'])).toContain('#/components/schemas/Money');
  });
});

test('the example of a check is what the service answers', () => {
  expect(answerCheck(example.snapshot, {}, PlanClaim.parse(example.moves), '')).toEqual(example.check);
});

test('the published document leaves responses open and keeps events apart from operations', () => {
  const objects = [...receivedSchemas(published)].filter(({ properties }) => properties);
  expect(objects).toContain(published.components.schemas.Move);
  // typescript-fetch would send this type's field under two names.
  expect(objects.filter(({ additionalProperties }) => additionalProperties !== true)).toEqual([
    published.components.schemas.ResourceRule,
  ]);
  expect(published.components.schemas.KeyRequest.additionalProperties).toBe(false);
  expect(operations.flatMap(({ tags }) => tags)).not.toContain(published.webhooks['plan.ready'].post.tags[0]);
});

test('the spec begins with planning, ends with the agent, and lists the causes of warnings without closing them', () => {
  const groups = published.tags.map(({ name }) => name);
  expect([groups[0], groups.at(-1)]).toEqual(['plans', 'agent']);
  const { cause } = published.components.schemas.Warning.properties;
  expect(cause['x-extensible-enum']).toContain('fatal-zone-loss');
  expect(cause).not.toHaveProperty('enum');
});

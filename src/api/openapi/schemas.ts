/** The parts of an OpenAPI document that its transformations read. */
export interface Schema {
  $ref?: string;
  type?: string | string[];
  description?: string;
  enum?: string[];
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  prefixItems?: Schema[];
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  discriminator?: { propertyName: string };
  /** The type that the portable document keeps from generators. */
  'x-schema'?: Schema;
  [keyword: string]: unknown;
}

export interface Body {
  content?: Record<string, { schema: Schema; example?: unknown }>;
}

export interface Operation {
  operationId: string;
  description?: string;
  parameters?: { name: string; in?: string }[];
  /** Parameters that the portable document keeps from generators. */
  'x-parameters'?: { name: string }[];
  /** The schema of a form body, likewise. */
  'x-form'?: Schema;
  security?: Record<string, string[]>[];
  requestBody?: Body;
  responses: Record<string, Body>;
}

export interface Document {
  paths: Record<string, Record<string, Operation>>;
  webhooks?: Record<string, Record<string, Operation>>;
  components: { schemas: Record<string, Schema> };
}

export function operationsOf(paths: Document['paths'] = {}): Operation[] {
  return Object.values(paths).flatMap((methods) => Object.values(methods));
}

export function resolve({ components }: Document, schema: Schema): Schema {
  return schema.$ref ? components.schemas[schema.$ref.slice(schema.$ref.lastIndexOf('/') + 1)] : schema;
}

/** The given schemas and every schema that they contain or refer to. */
export function reachable(
  document: Document,
  roots: Schema[] = Object.values(document.components.schemas),
): Set<Schema> {
  const found = new Set(roots);
  // A Set's iterator also visits what is added on the way.
  for (const {
    $ref,
    properties = {},
    additionalProperties,
    items,
    allOf = [],
    anyOf = [],
    oneOf = [],
  } of found) {
    const target = $ref && resolve(document, { $ref });
    for (const child of [
      target,
      additionalProperties,
      items,
      ...Object.values(properties),
      ...allOf,
      ...anyOf,
      ...oneOf,
    ])
      if (typeof child === 'object') found.add(child);
  }
  return found;
}

/** Every schema that a client receives, in a response or an event. */
export function receivedSchemas(document: Document): Set<Schema> {
  const bodies = [
    ...operationsOf(document.paths).flatMap(({ responses }) => Object.values(responses)),
    ...operationsOf(document.webhooks).flatMap(({ requestBody }) => requestBody ?? []),
  ];
  return reachable(
    document,
    bodies.flatMap(({ content = {} }) => Object.values(content).map(({ schema }) => schema)),
  );
}

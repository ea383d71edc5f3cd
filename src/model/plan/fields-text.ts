/** Edits a plan's compact JSON by its fields. Parsing the whole text would take several times its memory. */

/** The JSON of each field of an object, in order. */
export type FieldTexts = Record<string, string>;

export function splitFields(json: string): FieldTexts {
  const fields: FieldTexts = {};
  for (let start = 1; json[start] === '"'; ) {
    const colon = endOfString(json, start) + 1;
    const end = endOfValue(json, colon + 1);
    fields[json.slice(start + 1, colon - 1)] = json.slice(colon + 1, end);
    start = end + 1;
  }
  return fields;
}

export function joinFields(fields: FieldTexts): string {
  return `{${Object.entries(fields).map(([name, text]) => `"${name}":${text}`)}}`;
}

/** Splits a plan around its field `rules`, which is never the first. */
export function splitAtRules(json: string): [before: string, field: string, after: string] {
  let start = 0;
  for (const [name, text] of Object.entries(splitFields(json))) {
    const end = start + `,"${name}":`.length + text.length;
    if (name === 'rules') return [json.slice(0, start), json.slice(start, end), json.slice(end)];
    start = end;
  }
  return [json, '', ''];
}

function endOfValue(json: string, start: number): number {
  let i = start;
  for (let depth = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '"') i = endOfString(json, i);
    else if (character === '{' || character === '[') depth++;
    else if (depth === 0 && (character === ',' || character === '}')) break;
    else if (character === '}' || character === ']') depth--;
  }
  return i;
}

function endOfString(json: string, start: number): number {
  let i = start + 1;
  while (i < json.length && json[i] !== '"') i += json[i] === '\\' ? 2 : 1;
  return i;
}

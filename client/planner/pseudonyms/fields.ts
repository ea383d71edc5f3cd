import type { NameKind } from './pseudonyms.ts';
/** Combinators that copy a value and replace the names in it. */
export type Copy<T> = (value: T) => T;

export const same = <T>(value: T): T => value;

export function list<T>(each: Copy<T>): Copy<T[]> {
  return (values) => values.map(each);
}

/** Copies an object field by field. Every field needs a copier, so that a field added later cannot leak unreviewed. */
export function fields<T extends object>(
  copies: {
    readonly [Field in keyof T]-?: Copy<Exclude<T[Field], undefined>>;
  },
): Copy<T> {
  return (value) =>
    Object.fromEntries(
      Object.entries(value).map(([field, own]) => [
        field,
        own === undefined ? own : (copies[field as keyof T] as Copy<unknown>)(own),
      ]),
    ) as T;
}

export type Rename = (kind: NameKind, name: string) => string;

import type { NameKind } from './pseudonyms.ts';
/** Ways to copy a value with other names in it. */
export type Copy<T> = (value: T) => T;

export const same = <T>(value: T): T => value;

export function list<T>(each: Copy<T>): Copy<T[]> {
  return (values) => values.map(each);
}

/** A map whose keys are no names. */
export function record(each: Copy<string>): Copy<Record<string, string>> {
  return (values) => Object.fromEntries(Object.entries(values).map(([key, value]) => [key, each(value)]));
}

/**
 * An object, field by field. All fields of the type must be there, so that one that the format gets later can't leave this place as it is
 * without anybody having thought of it.
 */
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

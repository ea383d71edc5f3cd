import { once, perName } from '../../model/values/memoized.ts';
import { awsTypes } from './aws.ts';
import { azureTypes } from './azure.ts';
import { googleCustomType, googleTypes } from './google.ts';
import type { MachineType } from './machine-type.ts';

/** Each cloud's types by name. They are expanded on first use, which keeps a start short. */
const CLOUDS = [awsTypes, azureTypes, googleTypes].map((types) =>
  once(() => new Map(Array.from(types(), (type) => [type.name.toLowerCase(), type]))),
);

export function builtInTypes(): MachineType[] {
  return CLOUDS.flatMap((byName) => [...byName().values()]);
}

export const builtInType = perName((name): MachineType | undefined => {
  const key = name.trim().toLowerCase();
  return CLOUDS.find((byName) => byName().has(key))?.().get(key) ?? googleCustomType(key);
});

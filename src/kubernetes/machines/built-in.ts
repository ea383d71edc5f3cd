import { awsTypes } from './aws.ts';
import { azureTypes } from './azure.ts';
import { googleCustomType, googleTypes } from './google.ts';
import type { MachineType } from './machine-type.ts';

let byName: ReadonlyMap<string, MachineType> | undefined;

/** Expanded on first use, which keeps a Worker's startup short. */
function index(): ReadonlyMap<string, MachineType> {
  byName ??= new Map(
    [...awsTypes(), ...azureTypes(), ...googleTypes()].map((type) => [type.name.toLowerCase(), type]),
  );
  return byName;
}

export function builtInTypes(): MachineType[] {
  return [...index().values()];
}

export function builtInType(name = ''): MachineType | undefined {
  const key = name.trim().toLowerCase();
  return index().get(key) ?? googleCustomType(key);
}

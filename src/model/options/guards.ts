/** A request to a deployment can loosen its safeguards. Each guard watches the settings that `ROLES` assigns to it. */
import { GUARDS, type Guard, ROLES, roleOf } from './roles.ts';

export function settingsOf(guard: Guard): string[] {
  return Object.keys(ROLES).filter((name) => roleOf(name).guard === guard);
}

/** The options in which the settings of these guards are as in `source`. */
export function withGuardedOf<Given extends object>(
  options: Given,
  source: object,
  guards: readonly Guard[] = GUARDS,
): Given {
  const names = guards.flatMap(settingsOf);
  return Object.fromEntries([
    ...Object.entries(options).filter(([name]) => !names.includes(name)),
    ...Object.entries(source).filter(([name]) => names.includes(name)),
  ]) as Given;
}

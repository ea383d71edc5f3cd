import { useLayoutEffect, useState } from 'preact/hooks';
import { Restow } from '../../../sdk/typescript/src/index.ts';

const ITEM = 'restow-key';
const changes = new EventTarget();

/** Browsers can block storage. The key then lasts until the page reloads. */
export function storage(): Storage | undefined {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}

let key = storage()?.getItem(ITEM) ?? undefined;

export function api(): Restow {
  return new Restow({ key, maxRetries: 2 });
}

export function hasKey(): boolean {
  return key !== undefined;
}

/** Keeps the key for this tab, if the server accepts it. */
export async function signIn(candidate: string): Promise<void> {
  await new Restow({ key: candidate, maxRetries: 0 }).getMe();
  key = candidate;
  storage()?.setItem(ITEM, key);
  changes.dispatchEvent(new Event('change'));
}

/** Reloads, so that nothing read with the key stays on screen. */
export function signOut(): void {
  storage()?.removeItem(ITEM);
  location.reload();
}

/** A number that changes with the key. */
export function useKeyVersion(): number {
  const [version, setVersion] = useState(0);
  useLayoutEffect(() => {
    const bump = (): void => setVersion((last) => last + 1);
    changes.addEventListener('change', bump);
    return () => changes.removeEventListener('change', bump);
  }, []);
  return version;
}

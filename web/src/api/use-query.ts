import { useEffect, useState } from 'preact/hooks';
import { RestowError } from '../../../sdk/typescript/src/index.ts';
import { useKeyVersion } from './session.ts';

export interface Query<T> {
  data?: T;
  error?: unknown;
  isLoading: boolean;
  retry: () => void;
}

/** Loads when an input or the key changes, and keeps the last data through errors. @param pollMs reloads while the tab is visible */
export function useQuery<T>(load: () => Promise<T>, inputs: unknown[], pollMs?: number): Query<T> {
  const [state, setState] = useState<Omit<Query<T>, 'retry'>>({ isLoading: true });
  const [attempt, setAttempt] = useState(0);
  const keyVersion = useKeyVersion();
  useEffect(() => {
    let isActive = true;
    let timer: ReturnType<typeof setTimeout>;
    const schedule = (): void => {
      if (pollMs) timer = setTimeout(() => (document.hidden ? schedule() : run()), pollMs);
    };
    const run = async (): Promise<void> => {
      const result = await load().then(
        (data) => ({ data, error: undefined }),
        (error: unknown) => ({ error }),
      );
      if (!isActive) return;
      setState((last) => ({ ...last, ...result, isLoading: false }));
      if (!(result.error instanceof RestowError && [401, 403, 404].includes(result.error.status))) schedule();
    };
    setState(({ data }) => ({ data, isLoading: true }));
    run();
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [...inputs, attempt, keyVersion, pollMs]);
  return { ...state, retry: () => setAttempt((last) => last + 1) };
}

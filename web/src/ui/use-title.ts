import { useEffect } from 'preact/hooks';

/** Names the browser's tab while the caller is shown and has a title. */
export function useTitle(title: string | undefined): void {
  useEffect(() => {
    if (title === undefined) return undefined;
    document.title = `${title} - Restow`;
    return () => {
      document.title = 'Restow';
    };
  }, [title]);
}

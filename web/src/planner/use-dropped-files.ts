import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** Listens on the window, so that a drop counts wherever it lands. @returns whether files are being dragged over it */
export function useDroppedFiles(take: ((files: FileList) => void) | undefined): boolean {
  const [isOver, setOver] = useState(false);
  const latest = useRef(take);
  latest.current = take;
  useLayoutEffect(() => {
    const listeners = new AbortController();
    const follow = ({ type, dataTransfer }: DragEvent): void => {
      setOver(type === 'dragover');
      if (type === 'drop' && dataTransfer?.files.length) latest.current?.(dataTransfer.files);
    };
    for (const type of ['dragover', 'dragleave', 'drop'] as const)
      addEventListener(type, follow, { signal: listeners.signal });
    return () => listeners.abort();
  }, []);
  return isOver;
}

/** Lazy loading of code chunks. */
import { useEffect, useState } from 'react';
import { asError } from '../model/errors.ts';

/** Chunk names change with each build, so after an upgrade an open page may request a missing one. */
export async function loadPart<T>(load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (cause) {
    throw new Error(
      'A part of this page could not be loaded. The server may have been upgraded meanwhile: reload the page.',
      { cause },
    );
  }
}

interface Part<T> {
  /** Null until loaded. */
  readonly part: T | null;
  readonly error: Error | null;
}

/** `load` must have a stable identity. */
export function usePart<T>(load: () => Promise<T>): Part<T> {
  const [state, setState] = useState<Part<T>>({ part: null, error: null });
  useEffect(() => {
    let isUnmounted = false;
    loadPart(load).then(
      (part) => {
        if (!isUnmounted) setState({ part, error: null });
      },
      (error: unknown) => {
        if (!isUnmounted) setState({ part: null, error: asError(error) });
      },
    );
    return () => {
      isUnmounted = true;
    };
  }, [load]);
  return state;
}

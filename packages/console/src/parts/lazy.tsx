import { Suspense, lazy, type ComponentType, type ReactNode } from 'react';
import { loadPart } from '../api/part.ts';

/** A component whose code loads when it is first shown. A failure goes to the nearest `Boundary`. */
export function lazyPart<P extends object>(
  load: () => Promise<ComponentType<P>>,
  fallback?: ReactNode,
) {
  const Part = lazy(async () => ({ default: await loadPart(load) }));
  return (props: P) => (
    <Suspense fallback={fallback}>
      <Part {...props} />
    </Suspense>
  );
}

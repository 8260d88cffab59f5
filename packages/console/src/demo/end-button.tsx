/** Opens the dialog that ends the demo. */
import { useSyncExternalStore } from 'react';
import { useIsDemo } from '../api/demo.ts';
import { Store } from '../model/store.ts';
import { lazyPart } from '../parts/lazy.tsx';
import { useMay } from '../session.tsx';

const isOpen = new Store(false);
const EndDemoDialog = lazyPart(async () => (await import('./end.tsx')).EndDemoDialog, null);

/** Renders nothing for a person who may not end the demo. */
export function EndDemoButton() {
  if (!useMay('keys:write')) return null;
  return (
    <button type="button" onClick={() => isOpen.set(true)}>
      End the demo
    </button>
  );
}

/** For a target that no region may probe. Renders nothing outside the demo. */
export function DemoLimit() {
  if (!useIsDemo()) return null;
  return (
    <p>
      The demo may not check your private network. <EndDemoButton />
    </p>
  );
}

/** The button disappears with the demo, so the shell holds the dialog. */
export function EndDemoHost() {
  const isShown = useSyncExternalStore(isOpen.subscribe, isOpen.get);
  return isShown && <EndDemoDialog onClose={() => isOpen.set(false)} />;
}

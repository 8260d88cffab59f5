/** Resolves theme colours for canvases, which support neither variables nor `light-dark()`. */
import { useSyncExternalStore } from 'react';
import { Store } from '../model/store.ts';

const known = new Map<string, string>();
const version = new Store(0);

/** Called when the system's or the user's theme changes. */
function change(): void {
  known.clear();
  version.set(version.get() + 1);
}

window.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', change);
new MutationObserver(change).observe(document.documentElement, { attributeFilter: ['data-theme'] });

/** Changes whenever canvases need a redraw. */
export const useScheme = (): number => useSyncExternalStore(version.subscribe, version.get);

/** Resolves a CSS variable such as `--up`. */
export function colourOf(variable: string): string {
  const before = known.get(variable);
  if (before !== undefined) return before;
  const probe = document.createElement('span');
  probe.style.color = `var(${variable})`;
  document.body.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  known.set(variable, color);
  return color;
}

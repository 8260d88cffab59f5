/** Keys that work on every page: Ctrl-K opens the command palette, which lists the others. */
import { useEffect, useState } from 'react';
import { isTyping } from '../model/keys.ts';
import { navigate } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';

const Palette = lazyPart(async () => (await import('../palette/palette.tsx')).Palette);

/** Focuses the previous or next row. */
function moveInList(by: 1 | -1): void {
  const rows = [...document.querySelectorAll<HTMLElement>('.monitor-row')];
  rows.sort((a, b) => Number(a.ariaRowIndex) - Number(b.ariaRowIndex));
  const now = rows.findIndex((row) => row.contains(document.activeElement));
  const next = rows[now === -1 ? 0 : now + by];
  next?.querySelector<HTMLElement>('.name')?.focus();
  next?.scrollIntoView({ block: 'nearest' });
}

/** Clicks a control in the focused row. */
const pressInRow = (selector: string): void =>
  document.activeElement?.closest('.monitor-row')?.querySelector<HTMLElement>(selector)?.click();

const KEYS: Readonly<Record<string, () => void>> = {
  '/': () => document.querySelector<HTMLElement>('input[type="search"]')?.focus(),
  c: () => navigate(paths.newMonitor),
  j: () => moveInList(1),
  k: () => moveInList(-1),
  x: () => pressInRow('input[type="checkbox"]'),
  s: () => pressInRow('.bell'),
};

export function PaletteKeys() {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const { key, ctrlKey, metaKey, altKey } = event;
      if (key.toLowerCase() === 'k' && (ctrlKey || metaKey) && !altKey) {
        event.preventDefault();
        setOpen(true);
        return;
      }
      if (ctrlKey || metaKey || altKey || isTyping(event) || event.defaultPrevented) return;
      const action = KEYS[key];
      if (action === undefined) return;
      event.preventDefault();
      action();
    };
    document.addEventListener('keydown', press);
    return () => document.removeEventListener('keydown', press);
  }, []);
  return (
    <>
      <button type="button" className="jump" onClick={() => setOpen(true)}>
        <Icon name="search" /> Search… <kbd>Ctrl K</kbd>
      </button>
      {isOpen && <Palette onClose={() => setOpen(false)} />}
    </>
  );
}

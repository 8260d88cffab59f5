/** Client-side navigation: the current URL, and links that change it without a page load. */
import { useSyncExternalStore, type AnchorHTMLAttributes, type MouseEvent } from 'react';
import { currentPath, served } from './base.ts';

const CHANGED = 'console:navigated';

function subscribe(listener: () => void): () => void {
  window.addEventListener('popstate', listener);
  window.addEventListener(CHANGED, listener);
  return () => {
    window.removeEventListener('popstate', listener);
    window.removeEventListener(CHANGED, listener);
  };
}

export function usePath(): string {
  return useSyncExternalStore(subscribe, currentPath);
}

/** Subscribes to the query as a string, because snapshots are compared by identity. */
export function useQuery(): URLSearchParams {
  return new URLSearchParams(useSyncExternalStore(subscribe, () => window.location.search));
}

export function navigate(to: string, { replace = false, keepsScroll = false } = {}): void {
  const isSame = to === currentPath() + window.location.search;
  if (replace || isSame) window.history.replaceState(null, '', served(to));
  else window.history.pushState(null, '', served(to));
  window.dispatchEvent(new Event(CHANGED));
  if (!replace && !keepsScroll) window.scrollTo(0, 0);
}

/** Changes query parameters in place; null removes one. The back button undoes a change that `isStep`. */
export function setQuery(
  changes: Readonly<Record<string, string | null>>,
  { isStep = false } = {},
): void {
  const query = new URLSearchParams(window.location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null || value === '') query.delete(name);
    else query.set(name, value);
  }
  const text = query.toString();
  navigate(currentPath() + (text === '' ? '' : `?${text}`), {
    replace: !isStep,
    keepsScroll: true,
  });
}

type LinkProps = Omit<AnchorHTMLAttributes<HTMLAnchorElement>, 'onClick'> & { readonly to: string };

export function Link({ to, ...rest }: LinkProps) {
  const follow = (event: MouseEvent<HTMLAnchorElement>): void => {
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey;
    if (event.defaultPrevented || !isPlain || event.altKey) return;
    event.preventDefault();
    navigate(to);
  };
  return <a href={served(to)} onClick={follow} {...rest} />;
}

/** Which colour scheme a page has, and whether its own colours can be read in that. */
import type { StatusPage } from '@trustmonitor/protocol';
import { READABLE, contrastOf } from './colours.ts';
import { readOwnColours } from './own-colours.ts';
import { listVariables } from './palette.ts';

export type Scheme = NonNullable<StatusPage['scheme']>;
export type Colouring = Pick<StatusPage, 'accent' | 'colours' | 'css' | 'scheme'>;

const MODES = ['light', 'dark'] as const;
const GROUNDS = ['bg', 'surface'];
/** The headline is written in the text colour of its state. */
const TEXTS = ['fg', 'on-ok', 'on-degraded', 'on-partial', 'on-down', 'on-maintenance', 'dim'];

/** Each document of a page asks. */
const chosen = new WeakMap<Colouring, Scheme>();

/** Without a `scheme`, a page whose own CSS can be read in only one is fixed to that. */
export function findScheme(page: Colouring): Scheme {
  if (page.scheme !== undefined || page.css === undefined) return page.scheme ?? 'auto';
  const candidates = ['auto', ...MODES] as const;
  const scheme =
    chosen.get(page) ??
    candidates.find((one) => findWorst(page, one).contrast >= READABLE) ??
    candidates.reduce((best, one) =>
      findWorst(page, one).contrast > findWorst(page, best).contrast ? one : best,
    );
  chosen.set(page, scheme);
  return scheme;
}

/** For the `color-scheme` of a document. */
export const nameSchemes = (scheme: Scheme): string => (scheme === 'auto' ? 'light dark' : scheme);

/** Null if all text can be read. */
export function describeUnreadable(page: Colouring & Pick<StatusPage, 'id'>): string | null {
  if (page.css === undefined) return null;
  const scheme = findScheme(page);
  const { contrast, mode, text, ground } = findWorst(page, scheme);
  if (contrast >= READABLE) return null;
  const fix = scheme === 'auto' ? `, or set scheme: ${mode === 'dark' ? 'light' : 'dark'}` : '';
  // Rounded down, so that it never appears to pass.
  const shown = Math.floor(contrast * 100) / 100;
  return `The status page ${page.id} is not readable${scheme === 'auto' ? ` in ${mode} mode` : ''}: --${text} on --${ground} has a contrast of ${shown} to 1, and text needs ${READABLE} to 1. Set both in its CSS${fix}.`;
}

/** The lowest contrast for visitors in either mode, among the pairs of which own CSS sets a colour. */
function findWorst(page: Colouring, scheme: Scheme) {
  let worst = { contrast: Infinity, mode: '', text: '', ground: '' };
  for (const mode of MODES) {
    const own = readOwnColours(page.css ?? '', mode);
    const builtIn = listVariables(page, scheme === 'auto' ? mode : scheme);
    for (const [text, ground] of TEXTS.flatMap((one) => GROUNDS.map((to) => [one, to] as const))) {
      // States are written only on cards.
      if (!(own.has(text) || own.has(ground)) || (ground === 'bg' && text.startsWith('on-')))
        continue;
      const [a, b] = [text, ground].map((name) => (own.has(name) ? own.get(name) : builtIn[name]));
      const contrast = a && b ? contrastOf(a, b) : Infinity;
      if (contrast < worst.contrast) worst = { contrast, mode, text, ground };
    }
  }
  return worst;
}

/** A page's style sheet: the variables of its schemes, and the rules that use them. */
import { READABLE, contrastOf } from '../definitions/colours.ts';
import { DEFAULT_ACCENT, listVariables } from '../definitions/palette.ts';
import { findScheme, type Colouring } from '../definitions/scheme.ts';
import { RULES } from './style-rules.ts';

export function styleSheet(page: Colouring): string {
  const declare = (name: 'light' | 'dark'): string => {
    const all = Object.entries(listVariables(page, name));
    return `:root{${all.map(([variable, colour]) => `--${variable}:${colour}`).join(';')}}`;
  };
  const scheme = findScheme(page);
  const variables =
    scheme === 'auto'
      ? `${declare('light')}\n@media (prefers-color-scheme:dark){${declare('dark')}}`
      : declare(scheme);
  const letter = contrastOf(page.accent ?? DEFAULT_ACCENT, '#ffffff') >= READABLE ? '#fff' : '#000';
  const stripe = page.accent === undefined ? '' : 'body{border-top:4px solid var(--accent)}\n';
  return `${variables}
:root{--font:system-ui,sans-serif;--radius:12px;--letter:${letter}}
${stripe}${RULES}`;
}

/** The colours of a page's light and dark schemes, by the names of their variables. */
import type { StatusPage } from '@trustmonitor/protocol';
import { READABLE, VISIBLE, contrastOf, mixed } from './colours.ts';

export const DEFAULT_ACCENT = '#1a5fb4';

/** A state has one colour for bars and signs, and one for text. */
const LIGHT = {
  base: {
    bg: '#f6f7f9',
    fg: '#171b22',
    surface: '#ffffff',
    dim: '#5a6472',
    line: '#e1e4ea',
    none: '#e4e7ec',
  },
  states: {
    ok: ['#22a565', '#13773f'],
    degraded: ['#c98500', '#8a5a00'],
    partial: ['#e2620e', '#a84400'],
    down: ['#dc2f35', '#b01c24'],
    maintenance: ['#3d6fe8', '#2653c4'],
  },
};

const DARK: typeof LIGHT = {
  base: {
    bg: '#0d1015',
    fg: '#e8ecf2',
    surface: '#161a22',
    dim: '#9aa4b2',
    line: '#272d38',
    none: '#2a303b',
  },
  states: {
    ok: ['#2aa86b', '#5bd095'],
    degraded: ['#e0a82e', '#ecc05c'],
    partial: ['#f0823a', '#f8a36b'],
    down: ['#f2555a', '#ff8e8e'],
    maintenance: ['#5f8ef5', '#93b4ff'],
  },
};

/** With custom colours, any colour that is unreadable on the background falls back to the text colour. */
export function listVariables(
  { accent = DEFAULT_ACCENT, colours }: Pick<StatusPage, 'accent' | 'colours'>,
  name: 'light' | 'dark',
): Record<string, string> {
  const [scheme, own] = [name === 'light' ? LIGHT : DARK, colours?.[name]];
  const base = own === undefined ? scheme.base : baseColours(own.background, own.text);
  const { bg, surface, fg } = base;
  const orText = (colour: string, least: number): string =>
    contrastOf(colour, surface) >= least ? colour : fg;
  const states = Object.entries(scheme.states).flatMap(([state, [shape = fg, text = fg]]) => [
    [state, orText(shape, VISIBLE)] as const,
    [`on-${state}`, orText(text, READABLE)] as const,
  ]);
  // One accent serves both schemes, so links take a shade of it that can be read.
  const link = [0, 0.25, 0.5]
    .map((share) => mixed(accent, fg, share))
    .find((shade) => [bg, surface].every((ground) => contrastOf(shade, ground) >= READABLE));
  return { accent, link: link ?? fg, ...base, ...Object.fromEntries(states) };
}

function baseColours(bg: string, fg: string): typeof LIGHT.base {
  const dim = mixed(fg, bg, 0.25);
  return {
    bg,
    fg,
    surface: bg,
    line: mixed(bg, fg, 0.2),
    none: mixed(bg, fg, 0.12),
    dim: contrastOf(dim, bg) >= READABLE ? dim : fg,
  };
}

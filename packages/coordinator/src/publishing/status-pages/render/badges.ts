/** Status badges, as SVG and in the endpoint schema of shields.io (version 1). */
import { markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import type { State } from '../view/view.ts';

const COLOURS: Readonly<Record<State, string>> = {
  operational: '#2e7d32',
  degraded: '#a06a00',
  partial: '#b85c00',
  down: '#c62828',
  maintenance: '#1565c0',
  unknown: '#616161',
};

const CHARACTER = 7;
const PADDING = 10;
const LONGEST_LABEL = 40;

export function badge(label: string, state: State, words: Words): string {
  const left = Array.from(label).slice(0, LONGEST_LABEL).join('');
  const [right, color] = [words.badges[state], COLOURS[state]];
  const [a, b] = [widthOf(left), widthOf(right)];
  return markup`<svg xmlns="http://www.w3.org/2000/svg" width="${a + b}" height="20" role="img" aria-label="${left}: ${right}"><title>${left}: ${right}</title><rect width="${a}" height="20" fill="#444"/><rect x="${a}" width="${b}" height="20" fill="${color}"/><g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle"><text x="${a / 2}" y="14">${left}</text><text x="${a + b / 2}" y="14">${right}</text></g></svg>
`.text;
}

/** Chinese and Japanese characters take the room of two. */
const widthOf = (text: string): number =>
  Array.from(text.replaceAll(/[\u3000-\u9FFF]/g, '..')).length * CHARACTER + PADDING;

export function shield(label: string, state: State, words: Words): object {
  return { schemaVersion: 1, label, message: words.badges[state], color: COLOURS[state] };
}

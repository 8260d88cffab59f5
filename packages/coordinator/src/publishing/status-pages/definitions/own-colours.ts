/** Reads the colours that a page's own style sheet gives the whole page. Rules for single elements are not judged. */
import { colord, extend } from 'colord';
import names from 'colord/plugins/names';

/** Comments and strings are matched so that their brackets do not count. */
const PIECE =
  /\/\*[^]*?(?:\*\/|$)|"(?:\\[^]|[^"\\\n])*"?|'(?:\\[^]|[^'\\\n])*'?|[{};]|[^{};"'/]+|\//g;
const WHOLE_PAGE = /(?:^|,)\s*(?::root|html|body)\s*(?:,|$)/;
const BODY = /(?:^|,)\s*body\s*(?:,|$)/;
/** What a property of the body replaces. Cards have a background of their own. */
const OF_BODY = new Map([
  ['background', 'bg'],
  ['background-color', 'bg'],
  ['color', 'fg'],
]);

/** By variable, for a visitor who prefers that scheme. Null for a value that is no plain colour. */
export function readOwnColours(
  css: string,
  preferred: 'light' | 'dark',
): Map<string, string | null> {
  const values = new Map<string, string>();
  const blocks: string[] = [];
  let text = '';
  for (const [piece] of `${css.toLowerCase()};`.matchAll(PIECE)) {
    if (piece.startsWith('/*')) continue;
    if (!/^[{};]$/.test(piece)) {
      text += piece;
      continue;
    }
    if (piece === '{') blocks.push(text.replaceAll(/\s+/g, ' ').trim());
    else if (coversPage(blocks, preferred)) {
      const [property = '', value = ''] = text.split(':').map((part) => part.trim());
      const ofBody = BODY.test(blocks.at(-1) ?? '') ? OF_BODY.get(property) : undefined;
      const name = property.startsWith('--') ? property.slice(2) : ofBody;
      const plain = value.replace('!important', '').trim();
      if (name !== undefined && plain !== `var(--${name})`) values.set(name, plain);
    }
    if (piece === '}') blocks.pop();
    text = '';
  }
  const resolve = (value: string): string =>
    values.get(/^var\(--([\w-]+)\)$/.exec(value)?.[1] ?? '') ?? value;
  return new Map([...values].map(([name, value]) => [name, toHex(resolve(value))]));
}

/** A rule for the whole page, alone or within one query that this visitor meets. */
function coversPage(blocks: readonly string[], preferred: string): boolean {
  if (blocks.length > 2 || !WHOLE_PAGE.test(blocks.at(-1) ?? '')) return false;
  const query = blocks.at(-2)?.replaceAll(' ', '').replace('screenand', '');
  return query === undefined || query === `@media(prefers-color-scheme:${preferred})`;
}

function toHex(value: string): string | null {
  extend([names]);
  const colour = colord(value);
  return colour.isValid() && colour.alpha() === 1 ? colour.toHex() : null;
}

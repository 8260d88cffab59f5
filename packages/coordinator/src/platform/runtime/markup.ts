/** HTML and XML templates. Interpolated values are escaped unless they are already markup. */

export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** In UTF-8. */
export const bytesOf = (part: Markup): number => Buffer.byteLength(part.text);

/** The leading items that fit the byte limit, and always at least one. */
export function firstWithin(items: readonly Markup[], mostBytes: number): readonly Markup[] {
  let bytes = 0;
  const end = items.findIndex((item, i) => {
    bytes += bytesOf(item);
    return bytes > mostBytes && i > 0;
  });
  return end === -1 ? items : items.slice(0, end);
}

type Part = string | number | Markup | null | readonly Markup[];

/** Null renders as nothing; lists are concatenated. */
export function markup(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  const text = strings.reduce((all, next, i) => all + textOf(parts[i - 1] ?? null) + next);
  return new Markup(text);
}

/** Isolates user text, so that a right-to-left script cannot reorder the text around it. */
export const said = (text: string): Markup => markup`<bdi>${text}</bdi>`;

function textOf(part: Part): string {
  if (part === null) return '';
  if (part instanceof Markup) return part.text;
  if (typeof part === 'object') return part.map(({ text }) => text).join('');
  return escapeMarkup(String(part));
}

/** For element content and attributes in double quotes. */
function escapeMarkup(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    // XML 1.0 has no form for these, not even an escaped one.
    // eslint-disable-next-line no-control-regex
    .replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '');
}

/** The title and the visible text of an error page, line by line. */
import { decodeHTML } from 'entities/decode';

const INVISIBLE = /<(script|style|head|svg|template|noscript)\b[^]*?(?:<\/\1\s*>|$)/gi;
/** Tags that break a line. `[^<>]` keeps matching linear. */
const BLOCK =
  /<\/?(?:address|article|br|center|dd|div|dt|footer|h[1-6]|header|hr|li|main|ol|p|pre|section|table|tr|ul)\b[^<>]*>/gi;

export interface PageText {
  readonly title: string | null;
  /** Without the title, where the page repeats it. */
  readonly lines: readonly string[];
}

/** Plain text is split into lines. */
export function textOfPage(text: string): PageText {
  const isMarkup = /<(?:!doctype|html|head|body|title|h1|p|div|center)\b/i.test(text);
  if (!isMarkup) return { title: null, lines: linesOf(text) };
  const title = linesOf(decodeHTML(/<title\b[^<>]*>([^<]*)/i.exec(text)?.[1] ?? '')).join(' ');
  const visible = text
    .replaceAll(/<!--[^]*?(?:-->|$)/g, '')
    .replaceAll(INVISIBLE, '')
    .replaceAll(BLOCK, '\n')
    .replaceAll(/<[^<>]*>/g, '');
  const lines = linesOf(decodeHTML(visible)).filter((line) => line !== title);
  return { title: title === '' ? null : title, lines };
}

const linesOf = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.replaceAll(/\s+/g, ' ').trim())
    .filter((line) => line !== '');

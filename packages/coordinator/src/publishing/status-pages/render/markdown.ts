/** Renders the Markdown of an update. HTML stays text, and nothing is loaded from elsewhere. */
import markdownIt, { type Token } from 'markdown-it';
import { Markup } from '../../../platform/runtime/markup.ts';

const parser = markdownIt({ html: false, breaks: true, linkify: true }).disable('image');
parser.validateLink = (url) => /^(?:https?:\/\/|mailto:)/i.test(url.trim());
parser.core.ruler.push('fit_into_page', ({ tokens }) => {
  for (const token of tokens.flatMap((one) => [one, ...(one.children ?? [])])) fit(token);
});

function fit(token: Token): void {
  // The page has its own h1 and h2.
  if (token.type.startsWith('heading_')) token.tag = 'h3';
  if (token.type === 'link_open') token.attrSet('rel', 'nofollow noreferrer');
  // The content security policy forbids the style that aligns a column.
  if (token.type === 'th_open' || token.type === 'td_open') token.attrs = null;
}

const TIME = /\b(\d{4}-\d\d-\d\d) (\d\d:\d\d) UTC\b/g;

// The page's script shows these in the visitor's time zone, like all its other times.
parser.renderer.rules['text'] = (tokens, i) =>
  parser.utils
    .escapeHtml(tokens[i]?.content ?? '')
    .replace(TIME, (text, day: string, time: string) => {
      const at = `${day}T${time}:00.000Z`;
      return new Date(at).toJSON() === at ? `<time datetime="${at}">${text}</time>` : text;
    });

/** Without the headings that nothing was written under. A text of headings alone stays as it is. */
export function dropEmptySections(text: string): string {
  const blocks = parser.parse(text, {}).filter(({ level, map }) => level === 0 && map !== null);
  const empty = new Set<number>();
  /** The tag of the next block that stays; `h1` sorts before `h2`. Null at the end. */
  let next: string | null = null;
  for (const { type, tag, map } of blocks.toReversed()) {
    const [from = 0, to = 0] = map ?? [];
    if (type !== 'heading_open') next = 'text';
    else if (next !== null && next > tag) next = tag;
    else for (let line = from; line < to; line += 1) empty.add(line);
  }
  if (empty.size === 0 || next === null) return text;
  const lines = text.split(/\r\n?|\n/);
  const isDropped = (line: string, i: number) => empty.has(i) || (line === '' && empty.has(i - 1));
  return lines
    .filter((line, i) => !isDropped(line, i))
    .join('\n')
    .trimEnd();
}

export const renderMarkdown = (text: string): Markup => new Markup(parser.render(text).trim());

/** Markdown as plain text: without marks, and with a link's address after its words. */
export function stripMarkdown(text: string): string {
  /** For each open list, the number of its next item; null for bullets. */
  const next: (number | null)[] = [];
  const parts = parser.parse(text, {}).map((token, i, all) => {
    switch (token.type) {
      case 'inline':
        return stripInline(token.children ?? []);
      case 'fence':
      case 'code_block':
        return `${token.content}\n`;
      case 'bullet_list_open':
      case 'ordered_list_open':
        next.push(token.tag === 'ol' ? Number(token.attrGet('start') ?? 1) : null);
        return '';
      case 'bullet_list_close':
      case 'ordered_list_close':
        next.pop();
        return next.length === 0 ? '\n' : '';
      case 'list_item_open': {
        const number = next.pop() ?? null;
        next.push(number === null ? null : number + 1);
        return '  '.repeat(next.length - 1) + (number === null ? '• ' : `${number}. `);
      }
      case 'paragraph_close':
      case 'heading_close':
        return next.length === 0 ? '\n\n' : '\n';
      case 'th_close':
      case 'td_close':
        return all[i + 1]?.type === 'tr_close' ? '\n' : ' · ';
      default:
        return token.type === 'table_close' ? '\n' : '';
    }
  });
  return parts.join('').trim();
}

function stripInline(tokens: readonly Token[]): string {
  let address = '';
  const parts = tokens.map((token) => {
    if (token.type === 'link_open')
      address = String(token.attrGet('href')).replace(/^mailto:/i, '');
    // The words of an automatic link are its address.
    if (token.type === 'link_close') return token.info === 'auto' ? '' : ` (${address})`;
    return token.type.endsWith('break') ? '\n' : token.content;
  });
  return parts.join('');
}

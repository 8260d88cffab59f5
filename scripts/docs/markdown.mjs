// Markdown as the formatter writes it.

export const code = (text) => `\`${text}\``;

export function tableOf(head, rows) {
  const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i].length)));
  const line = (cells) => `| ${cells.map((cell, i) => cell.padEnd(widths[i])).join(' | ')} |\n`;
  return [head, widths.map((width) => '-'.repeat(width)), ...rows].map(line).join('');
}

const NOTICE =
  '<!-- `npm run docs` writes each table or list that follows a "generated" comment. Edit its source in the code. -->\n\n';

/** Begins a page with the notice that parts of it are generated. */
export const withNotice = (page) => (page.startsWith(NOTICE) ? page : NOTICE + page);

/** Replaces the table or list that follows each `<!-- generated: NAME -->`. Throws if a name has no place. */
export function withParts(page, parts) {
  return Object.entries(parts).reduce((text, [name, part]) => {
    const place = new RegExp(`(?<=<!-- generated: ${name} -->\\n\\n)(?:[| -].*\\n)+`);
    if (!place.test(text)) throw new Error(`no table or list follows <!-- generated: ${name} -->`);
    return text.replace(place, () => part);
  }, page);
}

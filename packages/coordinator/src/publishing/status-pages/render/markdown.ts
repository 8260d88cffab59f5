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

export const renderMarkdown = (text: string): Markup => new Markup(parser.render(text).trim());

/** The documents link to each other and to source files as a repository shows them. The site has only the pages. */
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';

export const ROOT = resolve(import.meta.dirname, '../..');
const PAGE = /^(docs\/.+|[^/]+)\.md$/;
const { GITHUB_REPOSITORY, GITHUB_SHA = 'HEAD' } = process.env;

export const renameReadme = (link: string): string => link.replace(/\bREADME\.md/, 'index.md');

/** As GitHub derives an anchor from a heading. */
export const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** A link to another file leads to the repository, or becomes text if none is known. A missing file fails the build. */
export function rewriteLinks(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    const { path: page } = env as MarkdownEnv;
    const inline = tokens.flatMap(({ children }) => children ?? []);
    for (const [at, token] of inline.entries()) {
      const href = token.type === 'link_open' ? token.attrGet('href') : null;
      if (href === null || /^(#|[a-z]+:)/.test(href)) continue;
      const file = resolve(dirname(page), href.replace(/#.*/, ''));
      if (!existsSync(file)) throw new Error(`${page} links to ${href}, which does not exist`);
      const path = relative(ROOT, file);
      if (PAGE.test(path)) token.attrSet('href', renameReadme(href));
      else if (GITHUB_REPOSITORY) {
        token.attrSet('href', `https://github.com/${GITHUB_REPOSITORY}/blob/${GITHUB_SHA}/${path}`);
      } else {
        const close = inline.slice(at).find(({ type }) => type === 'link_close');
        for (const end of [token, close]) if (end) end.type = 'text';
      }
    }
  });
}

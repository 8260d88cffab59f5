/** The documentation as a site: the same files, with search. Its navigation is the list in docs/README.md. */
import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { defineConfig, type DefaultTheme, type MarkdownRenderer } from 'vitepress';
import { renameReadme, rewriteLinks, ROOT, slugify } from './links.ts';

const LINK = /\[([^\]]+)\]\(([^)]+\.md)\)/g;

function sidebar(): DefaultTheme.SidebarItem[] {
  const sections = readFileSync(resolve(ROOT, 'docs/README.md'), 'utf8').split(/^## /m).slice(1);
  return sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    items: [...section.matchAll(LINK)].map(([, text = '', path = '']) => ({
      text,
      link: renameReadme(posix.join('/docs', path)),
    })),
  }));
}

/** Comments mark generated parts for editors. Without HTML, the site would print them as text. */
function dropComments(markdown: MarkdownRenderer): void {
  markdown.core.ruler.before('block', 'drop-comments', (state) => {
    state.src = state.src.replaceAll(/^<!-- .* -->$/gm, '');
  });
}

/** The two tags that documents need, because Markdown has neither an anchor without a heading nor a picture's width. */
function keepAnchorsAndPictures(markdown: MarkdownRenderer): void {
  markdown.inline.ruler.before('html_inline', 'anchors-and-pictures', (state, isSilent) => {
    const [tag] = /^<(a id="[\w-]+"><\/a|img src="[^>]+)>/.exec(state.src.slice(state.pos)) ?? [];
    if (tag === undefined) return false;
    // The build takes a path without `./` for a package.
    if (!isSilent) state.push('html_inline', '', 0).content = tag.replace('src="', 'src="./');
    state.pos += tag.length;
    return true;
  });
}

export default defineConfig({
  title: 'TrustMonitor',
  description: 'Uptime monitoring by quorum, with evidence of every outage',
  base: process.env['SITE_BASE'] ?? '/',
  srcDir: ROOT,
  srcExclude: ['packages/**', 'deploy/**', 'bench/**', 'test/**', 'site/**'],
  outDir: resolve(ROOT, 'site/dist'),
  cacheDir: resolve(ROOT, 'site/node_modules/.cache'),
  rewrites: { 'README.md': 'index.md', ':folder(.*)/README.md': ':folder/index.md' },
  // Disable HTML, so that placeholders such as `<ID>` stay text.
  markdown: {
    html: false,
    config(markdown) {
      dropComments(markdown);
      keepAnchorsAndPictures(markdown);
      rewriteLinks(markdown);
    },
    anchor: { slugify },
  },
  themeConfig: {
    search: { provider: 'local' },
    sidebar: sidebar(),
    outline: 'deep',
  },
});

/** The documentation as a site: the same files, with search. Its navigation is the table in the README. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig, type DefaultTheme } from 'vitepress';
import { renameReadme, rewriteLinks, ROOT, slugify } from './links.ts';

/** `| run it in production | [operations](docs/operations.md), ... |` */
const ROW = /^\| ([^|]+?) +\| (\[[^|]+?) +\|$/gm;
const LINK = /\[([^\]]+)\]\(([^)]+\.md)\)/g;

function sidebar(): DefaultTheme.SidebarItem[] {
  const readme = readFileSync(resolve(ROOT, 'README.md'), 'utf8');
  const table = readme.slice(readme.indexOf('## Documentation'));
  return [...table.matchAll(ROW)].map(([, title = '', links = '']) => ({
    text: capitalised(title),
    items: [...links.matchAll(LINK)].map(([, text = '', path = '']) => ({
      text: capitalised(text),
      link: renameReadme(`/${path}`),
    })),
  }));
}

const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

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
  markdown: { html: false, config: rewriteLinks, anchor: { slugify } },
  themeConfig: {
    search: { provider: 'local' },
    sidebar: sidebar(),
    outline: 'deep',
  },
});

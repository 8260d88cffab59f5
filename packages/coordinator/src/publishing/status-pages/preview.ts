/** Shows a status page that is not saved yet, as one document for a frame of the console. */
import { hash } from 'node:crypto';
import type { StatusPage } from '@trustmonitor/protocol';
import { Markup, markup } from '../../platform/runtime/markup.ts';
import { findOperatorLogo } from './definitions/logo.ts';
import { loadView, type LoadDeps } from './load.ts';
import { UNSAVED_PAGE } from './tables/status-pages-table.ts';

export async function previewStatusPage(
  page: StatusPage,
  { database, clock, keyRings }: LoadDeps,
): Promise<{ readonly html: string; readonly policy: string }> {
  // For a draft, loading notes nothing as published.
  const draft = { ...page, id: UNSAVED_PAGE, draft: true };
  const view = await loadView(database, draft, clock(), keyRings.members);
  // Loaded on demand, with the Markdown parser.
  const { indexPage } = await import('./render/page.ts');
  const { styleSheet } = await import('./render/style.ts');
  const style = styleSheet(page);
  const head = markup`<head><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>${page.title}</title><style>${new Markup(style)}</style></head>`;
  const logo = findOperatorLogo(view.operator);
  // The files that it links to do not exist yet.
  const html = (await indexPage({ ...view, page }))
    .replace(/<head>.*?<\/head>/s, () => head.text)
    .replace(
      `<img src="${logo?.path ?? ''}"`,
      () => markup`<img src="${view.operator?.logo ?? ''}"`.text,
    )
    .replaceAll(/(<a\b[^>]*?) href="[^"]*"/g, '$1');
  const digest = hash('sha256', style, 'base64');
  const policy = `default-src 'none'; style-src 'sha256-${digest}'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'self'`;
  return { html, policy };
}

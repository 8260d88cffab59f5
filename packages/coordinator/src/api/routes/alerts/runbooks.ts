/**
 * Serves the built-in runbooks from files, so that they are available during an outage: as a page to
 * browsers, and as Markdown to programs.
 */
import { readFile } from 'node:fs/promises';
import { RUNBOOK_NAMES } from '../../../messages/runbooks.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import type { Router } from '../../http/context.ts';
import { renderRunbook, runbookPolicy } from './runbook-page.ts';

/** The same from `src` and `dist`. */
const FOLDER = new URL('../../../../../../docs/runbooks/', import.meta.url);

interface Asked {
  Params: { file: string };
  Querystring: Record<string, unknown>;
}

/** Anybody can write the link, so only what looks like an id is taken from it. */
const idIn = (value: unknown): string | null =>
  typeof value === 'string' && /^[a-z0-9][a-z0-9-]{0,99}$/.test(value) ? value : null;

export function runbookRoutes(app: Router): void {
  const files = [...RUNBOOK_NAMES, 'installations'].map((name) => `${name}.md`);
  app.get<Asked>('/runbooks/:file', PUBLIC_PAGE, async ({ params, query, headers }, reply) => {
    const { file } = params;
    // Only listed names become paths.
    if (!files.includes(file)) throw notFound(`runbook ${file}`, `There are: ${files.join(', ')}.`);
    const text = await readFile(new URL(file, FOLDER), 'utf8');
    reply.header('vary', 'accept');
    if (headers.accept?.includes('text/html') !== true) {
      return secured(reply, null).type('text/plain; charset=utf-8').send(text);
    }
    const about = { file, incident: idIn(query['incident']), monitor: idIn(query['monitor']) };
    return secured(reply, runbookPolicy())
      .type('text/html; charset=utf-8')
      .send(renderRunbook(text, about));
  });
}

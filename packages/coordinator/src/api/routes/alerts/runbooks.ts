/**
 * Serves the built-in runbooks from files, so that they are available during an outage: as a page to
 * browsers, and as Markdown to programs.
 */
import { readFile } from 'node:fs/promises';
import { RUNBOOK_NAMES, findRunbookFile } from '../../../messages/runbooks.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import type { Router } from '../../http/context.ts';
import { renderRunbook, runbookPolicy, selectAlert } from './runbook-page.ts';

/** The same from `src` and `dist`. */
const FOLDER = new URL('../../../../../../docs/runbooks/', import.meta.url);

interface Asked {
  Params: { file: string };
  Querystring: Record<string, unknown>;
}

/** Anybody can write the link, so only what looks like an id is taken from it. */
const idIn = (value: unknown): string | null =>
  typeof value === 'string' && /^[a-z0-9][a-z0-9-]{0,99}$/.test(value) ? value : null;

/** The file behind each address. Messages link to an alert's name, and runbooks to each other's files. */
const FILES = new Map<string, string>([
  ...RUNBOOK_NAMES.map((name) => [`${name}.md`, findRunbookFile(name)] as const),
  ...[...RUNBOOK_NAMES.map(findRunbookFile), 'installations.md'].map(
    (file) => [file, file] as const,
  ),
]);

export function runbookRoutes(app: Router): void {
  app.get<Asked>('/runbooks/:file', PUBLIC_PAGE, async ({ params, query, headers }, reply) => {
    const { file } = params;
    // Only listed names become paths.
    const stored = FILES.get(file);
    if (stored === undefined) {
      throw notFound(`runbook ${file}`, `There are: ${[...FILES.keys()].join(', ')}.`);
    }
    const page = await readFile(new URL(stored, FOLDER), 'utf8');
    const text = selectAlert(page, file.replace(/\.md$/, ''));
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

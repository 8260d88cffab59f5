/** Serves the built-in runbooks from files, so that they are available during an outage. */
import { readFile } from 'node:fs/promises';
import { RUNBOOK_NAMES } from '../../../alerting/messages/runbooks.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';
import type { Router } from '../../http/context.ts';

/** The same from `src` and `dist`. */
const FOLDER = new URL('../../../../../../docs/runbooks/', import.meta.url);

export function runbookRoutes(app: Router): void {
  const files = [...RUNBOOK_NAMES, 'installations'].map((name) => `${name}.md`);
  app.get<{ Params: { file: string } }>('/runbooks/:file', PUBLIC_PAGE, async (request, reply) => {
    const { file } = request.params;
    // Only listed names become paths.
    if (!files.includes(file)) throw notFound(`runbook ${file}`, `There are: ${files.join(', ')}.`);
    return reply
      .type('text/plain; charset=utf-8')
      .header('x-content-type-options', 'nosniff')
      .send(await readFile(new URL(file, FOLDER), 'utf8'));
  });
}

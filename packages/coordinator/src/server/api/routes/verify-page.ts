/** The browser verifier: one page, which trusts this server no more than any other. */
import { readVerifyPage } from '@trustmonitor/evidence/node';
import { PUBLIC_PAGE, sendStandalonePage } from '../browser.ts';
import type { Router } from '../context.ts';

export function verifyPageRoutes(app: Router): void {
  app.get('/verify', PUBLIC_PAGE, async (_request, reply) =>
    sendStandalonePage(reply, await readVerifyPage()),
  );
}

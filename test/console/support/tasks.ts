/** What console-tasks.test.ts imports, and the mail that it reads. */
import { execFileSync } from 'node:child_process';
import { isLongRun } from '../../support/long-run.ts';
import { writeKumaDatabase } from '../../support/showcase.ts';

/** The gate imports only the monitors that later tests use. */
export const IMPORTED = isLongRun ? 40 : 3;
const SHRINK = `delete from monitor where name not in ('Shop', 'Checkout', 'Cart', 'Internal', 'Wiki')`;

export function writeImport(file: string, url: string, checkoutUrl: string): void {
  writeKumaDatabase(file, url, checkoutUrl);
  if (!isLongRun) execFileSync('sqlite3', [file, SHRINK]);
}

export const decodeQuotedPrintable = (text: string): string =>
  decodeURIComponent(
    text
      .replaceAll('=\r\n', '')
      .replaceAll('%', '%25')
      .replaceAll(/=(?=[\dA-F]{2})/g, '%'),
  );

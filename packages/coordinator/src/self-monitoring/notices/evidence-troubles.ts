/** Failing time-stamps and monthly reports, which would otherwise go unnoticed until a dispute. */
import { selectUnreportedMonitors } from '../../evidence/monthly/deliveries-table.ts';
import { selectFailingAuthorities } from '../../evidence/timestamps/timestamps-table.ts';
import type { Queryable } from '../../store/database.ts';
import type { Trouble } from './notices.ts';
import { listSome } from '../../alerts/channels/text.ts';

/** Both are about 15 minutes of retries. */
const TIMESTAMP_ATTEMPTS = 15;
const EMAIL_ATTEMPTS = 3;

export async function findEvidenceTroubles(
  database: Queryable,
  timestampUrls: readonly string[] = [],
): Promise<Trouble[]> {
  const failing = await selectFailingAuthorities(database, timestampUrls, TIMESTAMP_ATTEMPTS);
  // By host: the rest of a URL may hold an access key.
  const errors = new Map(failing.map(({ authority, error }) => [new URL(authority).host, error]));
  return [
    ...[...errors].map(([subject, error]): Trouble => {
      const detail = `The time-stamping authority ${subject} keeps failing: ${error}`;
      return { topic: 'timestamp.failing', subject, detail, blinds: false };
    }),
    ...failingReports(await selectUnreportedMonitors(database, EMAIL_ATTEMPTS)),
  ];
}

/** One notice for all: a mail server fails for every monitor at once. */
function failingReports(monitors: readonly string[]): Trouble[] {
  const [first] = monitors;
  if (first === undefined) return [];
  const detail =
    `The monthly report of ${listSome(monitors)} cannot be signed or emailed. ` +
    `For the reason, run: trustmonitor sla show ${first}`;
  return [{ topic: 'report.failing', subject: '', detail, blinds: false }];
}

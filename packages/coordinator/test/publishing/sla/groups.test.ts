/** An SLA with a selector: its monitors share one monthly report, and a new one joins by itself. */
import { parseUptimeStatement, payloadOf } from '@trustmonitor/evidence';
import type { NamedSla } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { network, REPORT } from '../../../../evidence/test/fixture/network.ts';
import { writeChannel } from '../../../src/recipients/channels/channels.ts';
import { findEvidenceNotices } from '../../../src/notifying/self-monitoring/notices/slow-notices.ts';
import { KeyRings } from '../../../src/core/keys/keyrings.ts';
import { selectResultDays } from '../../../src/history/retention/kept-results.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { selectReport } from '../../../src/publishing/reports/reports-table.ts';
import {
  selectNamedSlas,
  upsertNamedSla,
  upsertSla,
} from '../../../src/publishing/reports/sla-table.ts';
import { MonthlyReporter } from '../../../src/publishing/sla/reporter.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';
import { startSmtp } from '../../support/smtp.ts';
import { runWithMail } from '../../support/mail-queue.ts';

const { database } = await testStore();
const [FEBRUARY, MARCH, APRIL] = [Date.UTC(2026, 1), Date.UTC(2026, 2), Date.UTC(2026, 3)];
const HOUR_MS = 3_600_000;
const smtp = await startSmtp();
afterAll(smtp.close);
const secretBox = new SecretBox(Buffer.alloc(32, 1));
await writeChannel(database, smtp.channel, null, secretBox, SYSTEM);
const { root, ring } = network();
const keyRings = new KeyRings(root, ring);

beforeEach(async () => {
  await database.query('delete from sla');
  smtp.mails.length = 0;
});

async function addSite(id: string, group: string, atMs = FEBRUARY): Promise<void> {
  await insertMonitor(database, id, { group });
  await database.query('update monitor set created_at = $2 where id = $1', [id, new Date(atMs)]);
  await database.query('update monitor_revision set created_at = $2 where monitor = $1', [
    id,
    new Date(atMs),
  ]);
}

const addSla = (id: string, group: string, more: Partial<NamedSla> = {}) =>
  upsertNamedSla(
    database,
    {
      definition: { id, name: group, selector: { groups: [group] }, ...more },
      owner: null,
      claim: null,
    },
    FEBRUARY,
  );

/** As two coordinators. */
async function runReporter(nowMs: number): Promise<void> {
  const parts = {
    database,
    keyRings,
    secretBox,
    reportKey: { inForce: () => REPORT },
    network: ring.network,
    apiUrl: 'https://tm.example',
    isLogged: false,
    retention: { rawDays: 14, hourDays: 180 },
    clock: () => nowMs,
    settled: () => nowMs,
    log: pino({ level: 'silent' }),
  };
  await Promise.all([runWithMail(MonthlyReporter, parts), runWithMail(MonthlyReporter, parts)]);
}

/** Signs the month that ended at `endMs`, and later sends it. */
async function endMonth(endMs: number): Promise<void> {
  await runReporter(endMs + 2 * HOUR_MS);
  await runReporter(endMs + 3 * HOUR_MS);
}

async function readCredits(monitor: string) {
  const report = await selectReport(database, monitor, { fromMs: FEBRUARY, toMs: MARCH });
  if (report === null) return null;
  const { envelope } = report;
  return parseUptimeStatement(payloadOf(envelope, envelope.payloadType)).predicate.sla?.credits;
}

const credits = [{ below: 99.9, credit: 10 }];
const email = { channel: 'mail', to: ['owner@bakery.example'] };

test('a group gets one email a month, with the sites that it had in that month', async () => {
  await addSite('bread', 'Bakery');
  await addSite('lawyer', 'Law firm');
  await addSla('bakery', 'Bakery', { credits, email });
  await addSite('cakes', 'Bakery', FEBRUARY + 240 * HOUR_MS);
  await addSite('rolls', 'Bakery', MARCH + HOUR_MS);
  await upsertSla(database, 'cakes', { credits: [{ below: 95, credit: 50 }] }, FEBRUARY);
  await endMonth(MARCH);
  await endMonth(APRIL);
  expect(
    smtp.mails.map(({ to, text }) => [
      to,
      /^Subject: (.*)/m.exec(text)?.[1],
      [...new Set(text.match(/(?<=^The )(?:bread|cakes|rolls|lawyer)/gm))],
    ]),
  ).toEqual([
    [email.to, 'Uptime of Bakery, February 2026', ['bread', 'cakes']],
    [email.to, 'Uptime of Bakery, March 2026', ['bread', 'cakes', 'rolls']],
  ]);
  expect(await Promise.all(['bread', 'cakes', 'rolls', 'lawyer'].map(readCredits))).toEqual([
    [{ belowPpm: 999_000, creditPpm: 100_000 }],
    [{ belowPpm: 950_000, creditPpm: 500_000 }],
    null,
    null,
  ]);
});

test('a site that moves before the email is sent has the name that the recipient knew', async () => {
  await addSite('kiosk', 'Florist');
  await addSla('florist', 'Florist', { email });
  await addSla('garage', 'Garage');
  await runReporter(MARCH + 2 * HOUR_MS);
  const { definition, ...stored } = (await selectMonitor(database, 'kiosk'))!;
  await insertRevisions(database, [
    { ...stored, definition: { ...definition, name: 'Garage shop', group: 'Garage' }, revision: 2 },
  ]);
  await runReporter(MARCH + 3 * HOUR_MS);
  expect(smtp.mails.map(({ text }) => text.match(/The kiosk|Garage/)?.[0])).toEqual(['The kiosk']);
});

test('no month is signed while two SLAs give a monitor different terms, and the operator is notified', async () => {
  await addSite('dentist', 'Dentist');
  await addSla('gold', 'Dentist', { credits, email });
  await addSla('silver', 'Dentist', { credits: [{ below: 99, credit: 10 }] });
  await endMonth(MARCH);
  expect([await readCredits('dentist'), smtp.mails]).toEqual([null, []]);
  expect((await selectNamedSlas(database))[0]?.error).toContain(
    'gold and silver both select dentist',
  );
  expect(await findEvidenceNotices(database)).toMatchObject([
    { topic: 'report.failing', detail: expect.stringContaining('trustmonitor slas show gold') },
  ]);
  await addSla('silver', 'Dentist', { credits });
  await endMonth(MARCH);
  expect([await findEvidenceNotices(database), smtp.mails.length]).toEqual([[], 1]);
});

test('an SLA without monitors sends nothing, and goes on to the next month', async () => {
  await addSla('none', 'Nobody', { email });
  await endMonth(MARCH);
  expect(await selectNamedSlas(database)).toMatchObject([{ next: { fromMs: MARCH }, error: null }]);
  expect(smtp.mails).toEqual([]);
});

test('it can keep results for an audit', async () => {
  await addSla('kept', 'Bakery');
  expect(await selectResultDays(database, { rawDays: 14 })).toBe(14);
  await addSla('kept', 'Bakery', { keepResults: true });
  expect(await selectResultDays(database, { rawDays: 14 })).toBe(46);
});

/** An SLA's month on a fake clock: rounds expire, the report is signed, and emails arrive. */
import { creditOf, parseUptimeStatement, payloadOf, verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { Verdict } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { network, REPORT } from '../../../../evidence/test/fixture/network.ts';
import { writeChannel } from '../../../src/recipients/channels/channels.ts';
import { selectReportDeliveries } from '../../../src/publishing/sla/deliveries-table.ts';
import { isMonth, periodOfMonth, requirePeriod } from '../../../src/publishing/reports/period.ts';
import { selectReport } from '../../../src/publishing/reports/reports-table.ts';
import { MonthlyReporter } from '../../../src/publishing/sla/reporter.ts';
import { selectSla, upsertSla } from '../../../src/publishing/reports/sla-table.ts';
import { KeyRings } from '../../../src/core/keys/keyrings.ts';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { findEvidenceNotices } from '../../../src/notifying/self-monitoring/notices/slow-notices.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { insertTimedRounds } from '../../support/timeline.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';
import { accept, refuse, startSmtp } from '../../support/smtp.ts';
import { runWithMail } from '../../support/mail-queue.ts';

const { database } = await testStore();
const retention = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const HOUR_MS = 3_600_000;
const [FEBRUARY, MARCH] = [Date.UTC(2026, 1), Date.UTC(2026, 2)];

test('the report covers days whose rounds have expired, and each recipient gets it once', async () => {
  let onRecipient = refuse(451, 'b@example.com');
  const smtp = await startSmtp({ onRcptTo: (...args) => onRecipient(...args) });
  onTestFinished(smtp.close);
  const secretBox = new SecretBox(Buffer.alloc(32, 1));
  await writeChannel(database, smtp.channel, null, secretBox, SYSTEM);
  await insertMonitor(database, 'checkout', { interval: '1h' });
  await database.query('update monitor_revision set created_at = $1', [new Date(FEBRUARY)]);
  const credits = [
    { below: 99.9, credit: 10 },
    { below: 99, credit: 25 },
    { below: 95, credit: 100 },
  ];
  await upsertSla(
    database,
    'checkout',
    { credits, email: { channel: 'mail', to: ['a@example.com', 'b@example.com'] } },
    FEBRUARY,
  );
  // Down for 12 hours across the first midnight, and undecided for the last 72 of the month's 672.
  const verdictAt = (hour: number): Verdict =>
    hour >= 600 ? 'unknown' : hour >= 18 && hour < 30 ? 'down' : 'up';
  await insertTimedRounds(
    database,
    Array.from({ length: 672 }, (_, hour) => {
      const openedAtMs = FEBRUARY + hour * HOUR_MS;
      return roundRow({
        id: newId(openedAtMs),
        openedAtMs,
        closedAtMs: openedAtMs + 9,
        verdict: verdictAt(hour),
      });
    }),
    () => HOUR_MS,
  );

  const { root, ring } = network();
  const keyRings = new KeyRings(root, ring);
  /** Two coordinators run the duty at once. */
  const workAt = (nowMs: number, inForce = () => REPORT) => {
    const parts = {
      database,
      keyRings,
      secretBox,
      reportKey: { inForce },
      network: ring.network,
      apiUrl: 'https://tm.example',
      isLogged: false,
      retention,
      clock: () => nowMs,
      settled: () => nowMs,
      log: pino({ level: 'silent' }),
    };
    return Promise.all([runWithMail(MonthlyReporter, parts), runWithMail(MonthlyReporter, parts)]);
  };
  await rollUp(database, { rawDays: 99, minuteDays: 99 }, MARCH);
  await applyRetention(database, retention, MARCH);
  expect((await database.query('select from round')).rowCount).toBe(14 * 24);

  await workAt(Date.parse(ring.document.expires));
  expect(await selectSla(database, 'checkout')).toMatchObject({
    next: { toMs: MARCH },
    error: expect.stringContaining('waits for the key ring'),
  });
  await workAt(MARCH + HOUR_MS, () => {
    throw new Error('no key');
  });
  expect(await selectSla(database, 'checkout')).toMatchObject({
    next: { toMs: MARCH },
    error: 'no key',
  });
  const failing = [
    { topic: 'report.failing', detail: expect.stringContaining('sla show checkout') },
  ];
  expect(await findEvidenceNotices(database)).toMatchObject(failing);
  await workAt(MARCH + 2 * HOUR_MS);
  expect(await selectSla(database, 'checkout')).toMatchObject({
    next: { fromMs: MARCH },
    error: null,
  });
  await workAt(MARCH + 3 * HOUR_MS);
  expect(await selectReportDeliveries(database, 'checkout', 9)).toMatchObject([
    { sentAt: '2026-03-01T03:00:00.000Z', error: null },
    { sentAt: null, error: expect.stringContaining('451 no: [secret]') },
  ]);
  await workAt(MARCH + 4 * HOUR_MS);
  expect(await findEvidenceNotices(database)).toEqual([]);
  for (const hours of [4.5, 4.75, 5]) await workAt(MARCH + hours * HOUR_MS);
  expect(await findEvidenceNotices(database)).toMatchObject(failing);
  onRecipient = accept;
  await workAt(MARCH + 6 * HOUR_MS);
  expect(await findEvidenceNotices(database)).toEqual([]);
  await workAt(MARCH + 48 * HOUR_MS);
  expect(smtp.mails.map(({ to }) => to)).toEqual([['a@example.com'], ['b@example.com']]);

  const { text } = smtp.mails[1]!;
  expect(text).toContain('Subject: Uptime of The checkout, February 2026');
  expect(text).toContain('Uptime: 98.00 % (target 99.9 %; 3 d not measured)');
  expect(text).toContain('Credit: 25 %');
  expect(text).toContain('filename=root.json');
  const attached = (extension: string) =>
    Buffer.from(
      new RegExp(`filename=\\S+\\.${extension}\r\n\r\n([^-]+)`).exec(text)![1]!,
      'base64',
    );
  expect(attached('pdf').toString('latin1')).toMatch(/^%PDF-1\.7/);
  const { statement, checks } = verifyReport(attached('json'), root, { verifier: nodeVerifier });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(statement?.predicate).toMatchObject({
    rounds: 672,
    figure: { downMs: 12 * HOUR_MS },
    sla: { creditPpm: 250_000 },
  });
  expect(attached('json').toString()).toContain('report.v5+json');

  // February in Kolkata ends 5.5 hours earlier, and that in New York begins 5 hours later, on an expired day.
  for (const [timezone, rounds] of [
    ['Asia/Kolkata', 666],
    ['America/New_York', 667],
  ] as const) {
    await database.query('delete from sla');
    await upsertSla(database, 'checkout', { credits, timezone }, FEBRUARY);
    await workAt(MARCH + 50 * HOUR_MS);
    const { envelope } = (await selectReport(
      database,
      'checkout',
      periodOfMonth('2026-02', Infinity, timezone),
    ))!;
    const { predicate } = parseUptimeStatement(payloadOf(envelope, envelope.payloadType));
    expect(predicate).toMatchObject({
      figure: { downMs: 12 * HOUR_MS },
      sla: { creditPpm: 250_000 },
    });
    expect(Math.abs(predicate.rounds - rounds)).toBeLessThanOrEqual(1);
    expect(await selectSla(database, 'checkout')).toMatchObject({
      nextFromMs: MARCH,
      next: periodOfMonth('2026-03', Infinity, timezone),
    });
  }
});

test('a month is reported as far as it has passed', () => {
  expect(periodOfMonth('2026-12', Date.UTC(2027, 0, 8)).toMs).toBe(Date.UTC(2027, 0));
  expect(periodOfMonth('2026-03', MARCH + HOUR_MS)).toEqual({
    fromMs: MARCH,
    toMs: MARCH + HOUR_MS - 6_000,
  });
  expect(() => periodOfMonth('2026-04', MARCH)).toThrow('2026-04 has not begun');
});

test('a month of a time zone can be reported for as long as hours are kept', () => {
  const month = periodOfMonth('2026-03', Infinity, 'Europe/Berlin');
  expect(month).toEqual({ fromMs: MARCH - HOUR_MS, toMs: Date.UTC(2026, 3) - 2 * HOUR_MS });
  expect([undefined, 'Europe/Berlin', 'UTC'].map((zone) => isMonth(month, zone))).toEqual([
    true,
    true,
    false,
  ]);
  expect(isMonth({ ...month, toMs: month.toMs - 24 * HOUR_MS })).toBe(false);
  const after = (days: number) => () =>
    requirePeriod(month, { ...retention, createdAtMs: 0, nowMs: MARCH + days * 24 * HOUR_MS });
  expect(after(179)).not.toThrow();
  expect(after(180)).toThrow('the results of 2026-02-28 have expired');
});

test('uptime at the threshold meets the SLA, and unknown uptime has no credit', () => {
  const table = [{ belowPpm: 999_000, creditPpm: 100_000 }];
  expect(
    [999_000, 998_999, null].map((availabilityPpm) => creditOf(table, { availabilityPpm })),
  ).toEqual([0, 100_000, null]);
});

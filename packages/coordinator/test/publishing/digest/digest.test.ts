/** The weekly digest, from stored history to a real SMTP server. */
import { randomBytes } from 'node:crypto';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { sealChannel } from '../../../src/recipients/channels/channels.ts';
import { replaceRecipients, selectDigest } from '../../../src/publishing/digest/digest-table.ts';
import { DigestSender } from '../../../src/publishing/digest/sender.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { upsertChannel } from '../../../src/platform/store/channels.ts';
import { testStore } from '../../support/database.ts';
import { accept, refuse, startSmtp } from '../../support/smtp.ts';
import { insertSpans } from '../../support/timeline.ts';
import { runWithMail } from '../../support/mail-queue.ts';

const { database } = await testStore();

test('each recipient gets each week once, with its figures; a refused one is retried', async () => {
  let onRcptTo = refuse(450, 'bo@example.com');
  const smtp = await startSmtp({ onRcptTo: (...args) => onRcptTo(...args) });
  onTestFinished(smtp.close);
  const secretBox = new SecretBox(randomBytes(32));
  await upsertChannel(
    database,
    sealChannel({ ...smtp.channel, to: ['ops@example.com'] }, null, secretBox),
    'mail',
  );
  await database.query(`insert into monitor (id, revision, shard) values ('shop', 1, 0)`);
  await database.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest)
     values ('shop', 1, '{"name": "Shop <EU>"}', sha256(''))`,
  );
  // Monday and Sunday of the week, between two days of outage that do not belong to it.
  for (const [day, downHours] of [
    ['01', 24],
    ['02', 0],
    ['08', 6],
    ['09', 24],
  ] as const) {
    const at = (hours: number) => Date.parse(`2026-03-${day}T00:00Z`) + hours * 3_600_000;
    await insertSpans(database, 'shop', [
      ['down', at(0), at(downHours)],
      ['up', at(downHours), at(24)],
    ]);
  }
  await database.transaction((tx) =>
    replaceRecipients(tx, { channel: 'mail', to: ['ada@example.com', 'bo@example.com'] }),
  );
  await database.query(
    `insert into warning (id, kind, subject, is_shared, alert_key, severity, stage, summary, reason, regions,
                          opened_at, resolved_at)
     select gen_random_uuid(), 'slow', summary, false, '', 'warning', 0, summary, '', '{}', '2026-02-01', ended::date
       from (values ('Shop is <slow>', null), ('Cart', '2026-03-04'), ('Old', '2026-02-20')) w (summary, ended)`,
  );
  const sentAt = async (time: string) => {
    const log = pino({ level: 'silent' });
    await runWithMail(DigestSender, {
      database,
      secretBox,
      log,
      clock: () => Date.parse(time),
      publicUrl: 'https://monitor.example',
    });
    return smtp.mails.splice(0);
  };

  const first = await sentAt('2026-03-09T06:00Z');
  expect(first).toMatchObject([{ to: ['ada@example.com'] }]);
  const text = first[0]!.text.replaceAll('=\r\n', '').replaceAll('=3D', '=');
  expect(text).toContain('Shop <EU>: 87.5 % (28.5 % measured)');
  expect(text.replaceAll('\r\n ', ' ')).toContain(
    'Subject: Weekly digest, 2 Mar to 8 Mar: 87.5 % uptime (28.5 % measured), 0 incidents',
  );
  expect(text).toContain('Shop &lt;EU&gt;');
  expect(text).toMatch(/Open: Shop is <slow> https:\S+\s+Resolved: Cart https:\S+\s+Monitors/);
  expect(text).toContain('Shop is &lt;slow&gt;');
  expect(text).toMatch(/height="80"[^A-Z]*Sun/);
  expect(text).toMatch(/no data[^A-Z]*Tue/);
  expect((await selectDigest(database)).deliveries.map(({ lastError }) => lastError)).toEqual([
    null,
    '127.0.0.1 did not accept the mail: Recipient command failed: 450 no: [secret]',
  ]);

  onRcptTo = accept;
  expect(await sentAt('2026-03-09T06:00:29Z')).toEqual([]);
  expect(await sentAt('2026-03-09T06:01Z')).toMatchObject([{ to: ['bo@example.com'] }]);
  expect(await sentAt('2026-03-16T05:59Z')).toEqual([]);
  expect(await sentAt('2026-03-16T06:00Z')).toHaveLength(2);
});

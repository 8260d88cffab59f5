/** Releases up to 0.10.0 wrote an error's text without its code. */
import { createTestDatabase } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { selectFailingChannels } from '../../../src/recipients/channels/deliveries-table.ts';
import { markFailed } from '../../../src/recipients/channels/outbox-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { applyMigrations, migrate, migrationFiles } from '../../../src/platform/store/migrate.ts';

const { url } = await createTestDatabase();

const RELEASED = {
  'held: its monitor is silenced, in maintenance, or flapping and up for now': 'held',
  'withheld: the person may no longer see this alert': 'withheld',
  'superseded: a newer message about the same alert was sent first': 'superseded',
  'not answered, and not called again: the alert no longer waits for it': 'not_redialled',
  'not sent: the alert was resolved or acknowledged before its page arrived': 'not_owed',
  'not called: the alert was acknowledged first': 'not_owed',
  '+4930123456: Twilio says no-answer': 'unanswered',
  '+4930123456: a mailbox took the call (Twilio says machine_start)': 'unanswered',
  '+4930123456: Twilio says busy; calling again': null,
  'HTTP 500': null,
};

test('the errors of earlier releases get their codes, and a code needs no particular text', async () => {
  const database = await openDatabase({ url });
  onTestFinished(() => database.close());
  const earlier = (await migrationFiles()).filter((name) => name < '0355');
  await database.transaction((tx) => applyMigrations(tx, earlier));
  await database.query(
    `insert into outbox (channel, payload, is_redial, last_error)
     select 'ops', '{"type": "incident.opened"}', true, unnest($1::text[])`,
    [Object.keys(RELEASED)],
  );
  await migrate(database);
  const { rows } = await database.query<{ id: string; text: string; code: string | null }>(
    'select id, last_error as text, error_code as code from outbox',
  );
  expect(Object.fromEntries(rows.map(({ text, code }) => [text, code]))).toEqual(RELEASED);

  const id = rows[0]?.id ?? '';
  const failure = { error: 'other words', retryInSeconds: null, refusedFor: null };
  await markFailed(database, { id, attempts: 0 }, { ...failure, code: 'superseded' });
  expect(await selectFailingChannels(database, 'all')).toEqual([]);
  await markFailed(database, { id, attempts: 0 }, failure);
  expect(await selectFailingChannels(database, 'all')).toEqual(['ops']);
});

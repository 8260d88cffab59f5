/** The passwords that an earlier release stored in addresses. */
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { selectAllChannels } from '../../../src/alerting/channels/address-sealer-table.ts';
import { AddressSealer } from '../../../src/alerting/channels/address-sealer.ts';
import { unsealChannel } from '../../../src/alerting/channels/channels.ts';
import { insertAccount } from '../../../src/platform/accounts/accounts-table.ts';
import { insertToken } from '../../../src/platform/accounts/tokens-table.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const secretBox = new SecretBox(Buffer.alloc(32, 7));
const log = pino({ level: 'silent' });
const sealer = new AddressSealer({ database, secretBox, log, clock: Date.now });

test('they are encrypted once no earlier release runs, and the addresses stay the same', async () => {
  const channel = { id: 'hook', type: 'webhook', url: 'https://ada:planted@hook.example/' };
  await database.query(`insert into channel (id, definition) values ('hook', $1)`, [channel]);
  const email = 'ada@example.com';
  const row = { name: email, hash: '0'.repeat(64), scopes: [], createdBy: 'a test' };
  await insertAccount(database, { email, name: 'Ada', token: (await insertToken(database, row))! });
  await database.query(
    `insert into personal_channel (id, account, after_ms, definition, sealed_secrets)
     select 'person-ada', id, 0, $1, '{}' from account`,
    [{ by: 'channel', channel }],
  );
  await database.query(
    `insert into coordinator (id, name, expires_at) values (gen_random_uuid(), 'old', now() + interval '1 hour')`,
  );
  const clear = await selectAllChannels(database);
  await sealer.run();
  expect(await selectAllChannels(database)).toEqual(clear);

  await database.query('delete from coordinator');
  await sealer.run();
  const sealed = await selectAllChannels(database);
  expect(JSON.stringify(sealed)).not.toContain('planted');
  expect(sealed.map((one) => unsealChannel(one, secretBox))).toMatchObject([channel, channel]);
  await sealer.run();
  expect(await selectAllChannels(database)).toEqual(sealed);
});

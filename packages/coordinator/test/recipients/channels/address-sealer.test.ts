/** The passwords that an earlier release stored in addresses. */
import { expect, test } from 'vitest';
import { selectAllChannels } from '../../../src/recipients/channels/address-sealer-table.ts';
import { sealStoredAddresses } from '../../../src/recipients/channels/address-sealer.ts';
import { unsealChannel } from '../../../src/recipients/channels/channels.ts';
import { insertAccount } from '../../../src/platform/accounts/accounts-table.ts';
import { insertToken } from '../../../src/platform/accounts/tokens-table.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const secretBox = new SecretBox(Buffer.alloc(32, 7));
const seal = () => sealStoredAddresses(database, secretBox);

test('they are encrypted once, and the addresses stay the same', async () => {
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
  await seal();
  const sealed = await selectAllChannels(database);
  expect(JSON.stringify(sealed)).not.toContain('planted');
  expect(sealed.map((one) => unsealChannel(one, secretBox))).toMatchObject([channel, channel]);
  await seal();
  expect(await selectAllChannels(database)).toEqual(sealed);
});

/** The secrets that an earlier release stored in addresses. */
import { expect, test } from 'vitest';
import { selectAllChannels } from '../../../src/recipients/channels/address-sealer-table.ts';
import { sealStoredAddresses } from '../../../src/recipients/channels/address-sealer.ts';
import { showAddresses } from '../../../src/recipients/channels/address-secrets.ts';
import { sealChannel, unsealChannel } from '../../../src/recipients/channels/channels.ts';
import { insertAccount } from '../../../src/platform/accounts/accounts-table.ts';
import { insertToken } from '../../../src/platform/accounts/tokens-table.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const secretBox = new SecretBox(Buffer.alloc(32, 7));
const seal = () => sealStoredAddresses(database, secretBox);

test('they are encrypted once, and the addresses stay the same', async () => {
  const channel = {
    id: 'hook',
    type: 'webhook',
    url: 'https://ada:planted@hook.example/planted?token=planted',
  };
  await database.query(`insert into channel (id, definition) values ('hook', $1)`, [channel]);
  const limited = { ...channel, id: 'bakery', only: { groups: ['Bakery'] } };
  await database.query(
    `insert into limited_channel (id, definition, sealed_secrets, receiver) values ('bakery', $1, '{}', 'r')`,
    [limited],
  );
  const email = 'ada@example.com';
  const row = { name: email, hash: '0'.repeat(64), scopes: [], createdBy: 'a test' };
  await insertAccount(database, { email, name: 'Ada', token: (await insertToken(database, row))! });
  await database.query(
    `insert into personal_channel (id, account, after_ms, definition, sealed_secrets)
     select 'person-ada', id, 0, $1, '{}' from account`,
    [{ by: 'channel', channel }],
  );
  await database.query(
    `insert into former_destination (channel, stored, unheard) values ('hook', $1, '{}')`,
    [{ definition: channel, sealedSecrets: {} }],
  );
  await seal();
  const sealed = await selectAllChannels(database);
  expect(JSON.stringify(sealed)).not.toContain('planted');
  expect(sealed.map((one) => unsealChannel(one, secretBox))).toMatchObject([
    channel,
    limited,
    channel,
    channel,
  ]);
  await seal();
  expect(await selectAllChannels(database)).toEqual(sealed);
});

test.each([
  ['https://h.example/in/planted', 'https://h.example/***'],
  ['http://[::1]:81?token=planted', 'http://[::1]:81?***'],
  ['https://h.example/?token=planted#a@b', 'https://h.example/***'],
  ['https://ada:pl@nted@h.example/a@planted$&', 'https://***@h.example/***'],
  ['https://ada:planted@h.example', 'https://***@h.example'],
  ['https://h.example/', 'https://h.example/'],
])('the webhook %s is shown as %s, and release 0.11.0 still reaches it', (url, shown) => {
  const channel = { id: 'hook', type: 'webhook', url } as const;
  const stored = sealChannel(channel, null, secretBox);
  expect(JSON.stringify(stored)).not.toContain('nted');
  expect(unsealChannel(stored, secretBox)).toMatchObject(channel);
  expect(showAddresses(stored.definition)).toEqual({ ...channel, url: shown });
  for (const written of [{ ...channel, url: shown }, stored.definition])
    expect(sealChannel(written, stored, secretBox)).toEqual(stored);

  const unsealedEarlier = (stored.definition as typeof channel).url.replace(/\*{3}(?=@)/, () =>
    secretBox.open('channel/hook', 'url.credentials', stored.sealedSecrets['url.credentials']!),
  );
  const withoutFragment = (text: string) => Object.assign(new URL(text), { hash: '' }).href;
  expect(withoutFragment(unsealedEarlier)).toBe(withoutFragment(url));
});

test('an editor cannot send a kept path to another host', () => {
  const channel = { id: 'hook', type: 'webhook', url: 'https://h.example/planted' } as const;
  const stored = sealChannel(channel, null, secretBox);
  expect(() =>
    sealChannel({ ...channel, url: 'https://other.example/***' }, stored, secretBox),
  ).toThrow('cannot be kept');
});

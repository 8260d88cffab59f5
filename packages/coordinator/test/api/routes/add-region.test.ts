/** `POST /v1/regions`, with the root key on the server. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { loadSigner, saveSigner } from '@trustmonitor/evidence/node';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
const rootKeyFile = join(network.keys.folder, 'root.pem');
await network.start({ rootKeyFile });
const add = (body: object) => network.api.call('POST', '/v1/regions', { body });
const listed = async () => (await network.api.call('GET', '/v1/join-regions')).body;

test('a region is added once, and can be joined', async () => {
  expect(await listed()).toMatchObject({ rootKey: 'here' });
  expect((await add({ region: 'sa', group: 'ovh' })).status).toBe(201);
  expect((await add({ region: 'sa' })).status).toBe(422);
  const invited = await network.api.call('POST', '/v1/agents/join-tokens', {
    body: { region: 'sa' },
  });
  expect(invited.status).toBe(201);
});

test('a locked key needs its passphrase', async () => {
  saveSigner(rootKeyFile, loadSigner(rootKeyFile), 'open sesame');
  expect(await listed()).toMatchObject({ rootKey: 'locked' });
  expect((await add({ region: 'af' })).status).toBe(422);
  expect((await add({ region: 'af', passphrase: 'wrong' })).status).toBe(422);
  expect((await add({ region: 'af', passphrase: 'open sesame' })).status).toBe(201);
});

test('without the key, the answer names the command', async () => {
  await rm(rootKeyFile);
  expect(await listed()).toMatchObject({ rootKey: 'offline' });
  const { status, text } = await add({ region: 'oc' });
  expect([status, text]).toEqual([409, expect.stringContaining('regions add oc --root-key')]);
});

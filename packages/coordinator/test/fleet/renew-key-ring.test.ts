/** A server that has the root key renews its key ring while it runs. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readNewestRing, signKeyRing } from '@trustmonitor/evidence';
import { loadSigner } from '@trustmonitor/evidence/node';
import {
  DAY_MS,
  formatTimestamp,
  type SignedRing,
  type SystemResource,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../support/network.ts';

const network = await testNetwork();

test('a key ring with 40 days left gets another year', async () => {
  const { folder, keyringFile } = network.keys;
  const rootKeyFile = join(folder, 'root.pem');
  const ring = readNewestRing(JSON.parse(await readFile(keyringFile, 'utf8')) as SignedRing[]);
  const expires = formatTimestamp(Date.now() + 40 * DAY_MS);
  const aged = { ...ring, expires, delegation: { ...ring.delegation!, expires } };
  await writeFile(keyringFile, JSON.stringify([signKeyRing(aged, [loadSigner(rootKeyFile)])]));
  await network.start({ rootKeyFile });

  const show = async () =>
    (await network.api.call<SystemResource>('GET', '/v1/system')).body.keyring;
  await expect.poll(show).toHaveProperty('version', 2);
  const { expiresAt, delegationExpiresAt } = await show();
  expect(Date.parse(expiresAt) - Date.now()).toBeGreaterThan(364 * DAY_MS);
  expect(delegationExpiresAt).toBe(expiresAt);
});

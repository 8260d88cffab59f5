/** The key that records are signed with is replaced while the coordinator runs. */
import { jwkOf, payloadOf, signKeyRing, type Signer } from '@trustmonitor/evidence';
import { generateSigner, saveSigner } from '@trustmonitor/evidence/node';
import {
  PAYLOAD_TYPES,
  formatTimestamp,
  type Envelope,
  type KeyRing,
  type SystemResource,
} from '@trustmonitor/protocol';
import { createHash } from 'node:crypto';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

const reportKey = async () => (await api.get<SystemResource>('/v1/system')).keyring.reportKey;

/** Publishes a version in which every report key ends, and `fresh` begins. */
async function replaceReportKeys(fresh: Signer | null, overlapMs = 0, aheadMs = 0): Promise<void> {
  const envelopes = await api.get<Envelope[]>('/.well-known/trustmonitor/keyring.json?newest=true');
  const payload = payloadOf(envelopes.at(-1)!, PAYLOAD_TYPES.keyring);
  const ring = JSON.parse(Buffer.from(payload).toString()) as KeyRing;
  const now = formatTimestamp(Date.now() + aheadMs);
  const end = formatTimestamp(Date.parse(now) + overlapMs);
  const old = ring.keys.find(({ role }) => role === 'coordinator-report')!;
  const next: KeyRing = {
    ...ring,
    version: ring.version + 1,
    prev: createHash('sha256').update(payload).digest('hex'),
    issuedAt: now,
    keys: [
      ...ring.keys.map((key) =>
        key.role === 'coordinator-report' && key.validFor.end === null
          ? { ...key, validFor: { ...key.validFor, end } }
          : key,
      ),
      ...(fresh === null
        ? []
        : [{ ...old, ...jwkOf(fresh.publicKey), validFor: { start: now, end: null } }]),
    ],
  };
  const answer = await api.call('POST', '/v1/keyrings', {
    body: { envelopes: [signKeyRing(next, [network.keys.root])] },
  });
  expect(answer.status, answer.text).toBe(200);
}

async function incidentOf(monitor: string): Promise<string> {
  network.voteAll(monitor, 'down');
  await api.create(monitor);
  return (await api.incidentOf(monitor, 'open')).id;
}

test('a new key is used without a restart; without one nothing is signed, but alerts are sent', async () => {
  const before = await reportKey();
  expect(before).toMatchObject({ endsAt: null, missing: [] });

  const fresh = generateSigner();
  await replaceReportKeys(fresh);
  expect(await reportKey()).toEqual({ kid: null, endsAt: null, missing: [fresh.kid] });

  const unsigned = await incidentOf('unsigned');
  const refused = await api.call('GET', `/v1/incidents/${unsigned}/evidence`);
  expect([refused.status, refused.text]).toEqual([404, expect.stringContaining('report key')]);
  const alerts = await network.sql.rows(
    `select 1 from alert_event where step = 'opened' and not facts ? 'notice'`,
  );
  expect(alerts).toHaveLength(1);

  saveSigner(network.keys.reportKeyFile, fresh);
  await until('the new key to be used', async () => (await reportKey()).kid === fresh.kid);
  await expectVerified(network, await incidentOf('signed'));
});

test('during an overlap, only a newer key is missed', async () => {
  const fresh = generateSigner();
  await replaceReportKeys(fresh, 3_600_000);
  expect(await reportKey()).toMatchObject({ missing: [fresh.kid] });

  saveSigner(network.keys.reportKeyFile, fresh);
  await expect.poll(reportKey).toEqual({ kid: fresh.kid, endsAt: null, missing: [] });
});

test('a version from a clock that is ahead takes effect at its date, so that the next record verifies', async () => {
  const startMs = Date.now();
  await replaceReportKeys(null, 3_600_000, 3_000);
  expect(Date.now() - startMs).toBeGreaterThan(2_900);
  await expectVerified(network, await incidentOf('early'));
});

/** The list of which monitored sites are post-quantum. */
import { keyExchangeFinding, type KeyExchangeResource, type Result } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
afterAll(() => network.close());
await network.start();

const OVER_TLS: NonNullable<Result['response']> = {
  address: '192.0.2.1',
  addresses: ['192.0.2.1'],
  family: 4,
  httpVersion: '2',
  status: 200,
  headers: {},
  bodyBytes: null,
  bodySha256: null,
  redirects: [],
  certificates: [],
  tlsVersion: 'TLSv1.3',
  tlsCipher: 'TLS_AES_128_GCM_SHA256',
  tlsVerified: true,
  dns: null,
  icmp: null,
  failedAssertions: [],
};

/** Without a name, it answers as an agent of the previous release. */
async function watch(id: string, nameIn: (region: string) => string | null): Promise<void> {
  await network.watch(id);
  network.behave(id, (job, agent) => {
    const name = nameIn(job.region);
    const findings = name === null ? {} : { findings: [keyExchangeFinding(name)] };
    const result = agent.resultOf(job, { response: OVER_TLS });
    return [{ ...result, v: 2, warnings: [], timeoutMs: 10_000, ...findings }];
  });
  for (let i = 0; i < 3; i += 1) await network.trigger(id);
}

test('names the weakest key exchange that a region saw, and leaves out monitors without TLS', async () => {
  await Promise.all([
    watch('modern', (region) => (region === 'eu' ? null : 'X25519MLKEM768')),
    watch('mixed', (region) => (region === 'eu' ? 'X25519' : 'X25519MLKEM768')),
    watch('unnamed', () => null),
    network.watch('plain'),
  ]);
  const { data } = await network.api.get<{ data: KeyExchangeResource[] }>('/v1/key-exchanges');
  expect(
    data.map(({ monitor, keyExchange, postQuantum }) => [monitor, keyExchange, postQuantum]),
  ).toEqual([
    ['mixed', 'X25519', false],
    ['modern', 'X25519MLKEM768', true],
    ['unnamed', null, null],
  ]);
});

test('lists a site that has never passed as unknown', async () => {
  await network.watch('failing', {}, 'down');
  const { data } = await network.api.get<{ data: KeyExchangeResource[] }>('/v1/key-exchanges');
  expect(data.find(({ monitor }) => monitor === 'failing')).toMatchObject({
    keyExchange: null,
    postQuantum: null,
  });
});

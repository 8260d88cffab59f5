/** Expiries are read from the servers themselves, and notified at each threshold. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { createServer, rootCertificates } from 'node:tls';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { firstAuthorityEnd } from '../../../src/notifying/self-monitoring/expiry/authorities.ts';
import { Expiries, stepsPassed } from '../../../src/notifying/self-monitoring/expiry/expiries.ts';

const DAY_MS = 86_400_000;

async function startServer(validForDays: number): Promise<string> {
  const issuer = makeAuthority();
  const { certificate: cert, key } = makeCertificate({
    commonName: 'api',
    issuer,
    validForDays,
  });
  return listen(createServer({ cert, key }));
}

async function listen(server: Server): Promise<string> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('the certificate of the API is read from the server, and keys from the key ring', async () => {
  const address = await startServer(20);
  const broken = await listen(createTcpServer((socket) => socket.destroy()));
  const expires = '2031-01-01T00:00:00.000Z';
  const expiries = new Expiries({
    settings: {
      publicUrl: `https://${address}`,
      // A certificate that cannot be read is omitted.
      natsUrl: `tls://${broken}`,
      natsAdvertise: `tls://${broken}`,
      databaseUrl: 'postgresql:///trustmonitor',
    },
    keyRings: { ring: { document: { expires } } } as never,
    reportKey: { state: () => ({ kid: 'k', endsAt: null, missing: [] }) },
    authoritiesFile: undefined,
    leaves: new Map(),
    database: { query: () => Promise.reject(new Error('away')) },
    log: pino({ level: 'silent' }),
  });
  await expiries.run();
  expect(expiries.known.map(({ name }) => name)).toEqual([`certificate of ${address}`, 'key ring']);
  const [first] = expiries.known;
  expect(Math.round((first!.endsAtMs - Date.now()) / DAY_MS)).toBe(20);
});

test.each([
  [40, []],
  [30, [30]],
  [6, [30, 7]],
  [1, [30, 7, 1]],
  [-3, [30, 7, 1]],
])('with %i days left the steps %j are passed', (days, steps) => {
  expect(stepsPassed({ name: 'key ring', endsAtMs: days * DAY_MS }, 0)).toEqual(steps);
});

test('of a system’s bundle, only authorities that issued a served certificate count', () => {
  const authority = (commonName: string, validForDays: number) =>
    makeCertificate({ commonName, isAuthority: true, validFromDays: -90, validForDays });
  const [unused, used] = [authority('unused', -5), authority('used', 20)];
  const served = [
    new X509Certificate(makeCertificate({ commonName: 'api', issuer: used }).certificate),
  ];
  const daysLeft = (text: string, chain = served): number | null => {
    const endMs = firstAuthorityEnd(text, chain);
    return endMs && Math.round((endMs - Date.now()) / DAY_MS);
  };
  const own = unused.certificate + used.certificate;
  const bundle = `${rootCertificates[0]}\n${own}`;
  expect([daysLeft(bundle, []), daysLeft(bundle), daysLeft(own)]).toEqual([null, 20, -5]);
  const renewed = makeCertificate({ commonName: 'used', isAuthority: true, keyOf: used });
  expect(daysLeft(bundle + renewed.certificate)).toBe(90);
});

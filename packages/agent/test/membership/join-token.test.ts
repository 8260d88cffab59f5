/** A join token is sent only to a server whose certificate comes from the authority that it names. */
import { createHash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listen, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { newJoinToken } from '../../../coordinator/src/fleet/enrolment/token.ts';
import { joinNetwork } from '../../src/membership/join.ts';
import { claimsOf } from '../../src/membership/token.ts';

const [ours, other] = [makeAuthority(), makeAuthority()];
const ca = createHash('sha256').update(ours.certificate).digest('base64url');
afterEach(() => void vi.unstubAllEnvs());

test.each([
  { server: 'ours', issuer: ours, shown: ours, error: 'HTTP 418', posts: 1 },
  {
    server: 'another',
    issuer: other,
    shown: other,
    error: 'another certificate authority',
    posts: 0,
  },
  {
    server: 'another with a copy of our file',
    issuer: other,
    shown: ours,
    error: 'cannot be trusted',
    posts: 0,
  },
])('the server is $server', async ({ issuer, shown, error, posts }) => {
  vi.stubEnv('NODE_EXTRA_CA_CERTS', '');
  const { certificate: cert, key } = makeCertificate({
    commonName: 'api',
    names: ['127.0.0.1'],
    issuer,
  });
  let posted = 0;
  const server = await listen(
    createServer({ cert, key }, ({ method }, response) => {
      if (method === 'POST') posted++;
      response.writeHead(method === 'POST' ? 418 : 200).end(shown.certificate);
    }),
  );
  onTestFinished(() => server.close());
  const dataDirectory = await mkdtemp(join(tmpdir(), 'tm-join-'));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  const url = `https://127.0.0.1:${server.port}`;
  const options = { token: newJoinToken({ url, region: 'eu', ca }), agent: 'eu-1', dataDirectory };
  await expect(joinNetwork({ ...options, apiUrl: null })).rejects.toThrow(error);
  await expect(joinNetwork({ ...options, apiUrl: url })).rejects.toThrow(url);
  expect(posted).toBe(2 * posts);
});

test('a damaged token is reported, and an older one needs an address', async () => {
  const claims = { url: 'https://monitor.example', region: 'eu', ca };
  const token = newJoinToken(claims);
  expect(claimsOf(token)).toEqual(claims);
  for (const damaged of [token.slice(0, 80), token.slice(0, 60) + token.slice(61), 'tm_x']) {
    expect(() => claimsOf(damaged)).toThrow('incomplete or mistyped');
  }
  const older = { token: `tmj_${'A'.repeat(43)}_00000000`, agent: 'eu-1', dataDirectory: '' };
  await expect(joinNetwork({ ...older, apiUrl: null })).rejects.toThrow(
    'does not name its coordinator',
  );
});

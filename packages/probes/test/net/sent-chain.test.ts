import { hash, X509Certificate } from 'node:crypto';
import { TLSSocket } from 'node:tls';
import {
  type Identity,
  makeAuthority,
  makeCertificate,
  startTlsTarget,
} from '@trustmonitor/testkit/targets';
import { afterEach, expect, test, vi } from 'vitest';
import { probeAt, using } from '../support/probing.ts';

const authority = (commonName: string, issuer: Identity, more = {}): Identity =>
  makeCertificate({ commonName, issuer, isAuthority: true, ...more });
const root = makeAuthority('Root');
const upper = authority('Upper', root);
const lower = authority('Lower', upper);
const renewed = authority('Lower', upper, { keyOf: lower });
const expired = authority('Lower', upper, { keyOf: lower, validFromDays: -9, validForDays: -2 });

const makeLeaf = () => makeCertificate({ commonName: 'x', names: ['localhost'], issuer: lower });
const bundle = (chain: Identity[]): string => chain.map((one) => one.certificate).join('');
const digests = (chain: Identity[]): string[] =>
  chain.map(({ certificate }) => hash('sha256', new X509Certificate(certificate).raw));

async function probeIssuers(sent: Identity[], { leaf = makeLeaf(), trusted = [root] } = {}) {
  const { port } = await using(startTlsTarget({ ...leaf, certificate: bundle([leaf, ...sent]) }));
  const tls = { ca: bundle(trusted), verify: false };
  const { response } = await probeAt({ type: 'tls', host: 'localhost', port, tls });
  return response?.certificates.slice(1).map(({ sha256 }) => sha256);
}

afterEach(() => void vi.restoreAllMocks());

test('an ordinary chain and its renewal are read without the call that leaks', async () => {
  const leaking = vi.spyOn(TLSSocket.prototype, 'getPeerX509Certificate');
  const [leaf, now] = [makeLeaf(), performance.now.bind(performance)];
  for (const [hours, issuer] of [lower, lower, renewed].entries()) {
    vi.spyOn(performance, 'now').mockImplementation(() => now() + hours * 3_600_000);
    expect(await probeIssuers([issuer, upper], { leaf })).toEqual(digests([issuer, upper, root]));
  }
  expect(leaking).not.toHaveBeenCalled();
});

test.each([
  ['out of order', [upper, lower]],
  ['with an expired copy of its issuer first', [expired, lower, upper]],
  ['with another authority of the same name first', [authority('Lower', upper), lower, upper]],
])('a chain that is sent %s has its true path', async (_, sent) => {
  expect(await probeIssuers(sent)).toEqual(digests([lower, upper, root]));
});

test('trusted certificates may have issued each other', async () => {
  const trusted = [lower, authority('Upper', lower, { keyOf: upper })];
  expect(await probeIssuers([], { trusted })).toEqual(digests([lower]));
});

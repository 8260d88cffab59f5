/** A certificate whose key Chromium cannot use is up, with a warning. */
import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:https';
import { listen, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { probeAt, using } from '../support/probing.ts';

const issuer = makeAuthority();

it.each([
  ['P-384', []],
  ['P-521', ['the key of shop.test is ECDSA on P-521, which Chromium does not support']],
])('ECDSA on %s', async (namedCurve, details) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve });
  const { certificate: cert, key } = makeCertificate({
    commonName: 'shop.test',
    names: ['127.0.0.1'],
    issuer,
    keyOf: { ...issuer, privateKey },
  });
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
    const server = createServer({ cert, key, maxVersion }, (_, response) => response.end());
    const { port } = await using(listen(server));
    const { outcome, warnings } = await probeAt({
      url: `https://127.0.0.1:${port}/`,
      http: { tls: { ca: issuer.certificate } },
    });
    expect([outcome, warnings.map(({ detail }) => detail)]).toEqual(['up', details]);
  }
});

/** Revoked certificates, issued and judged by openssl. */
// @module-tag scenario
import { createServer } from 'node:tls';
import { listen, startHttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, expect, it } from 'vitest';
import { createGuard, type Guard } from '../../src/index.ts';
import { probeAt, using } from '../support/probing.ts';
import { makeRevokingAuthority } from '../support/revoking-authority.ts';

const lists = await startHttpTarget();
const { openssl, read, close } = await makeRevokingAuthority(lists.url);

afterAll(async () => {
  await lists.close();
  await close();
});

async function stapleOf(name: string, signer: string): Promise<Buffer> {
  const signing = `-rsigner ${signer}.pem -rkey ${signer}.key -ndays 5`;
  await openssl(`ocsp -issuer ca.pem -cert ${name}.pem -no_nonce -reqout question`);
  await openssl(`ocsp -index index -CA ca.pem ${signing} -reqin question -respout answer`);
  return read('answer');
}

/** Serves a certificate, and `list` as its issuer's. Returns a function that checks it. */
async function serve(name: string, staple: Buffer | null, list: Buffer | null, guard?: Guard) {
  const downloads: string[] = [];
  lists.handler = ({ url = '' }, response) => {
    downloads.push(url);
    response.writeHead(list === null ? 503 : 200).end(list);
  };
  const [cert, key] = [await read(`${name}.pem`), await read(`${name}.key`)];
  // A Node.js server loses its staple if it asks the client for another group.
  const server = createServer({ cert, key, ecdhCurve: 'X25519' });
  server.on('OCSPRequest', (_certificate, _issuer, respond) =>
    respond(null, staple ?? Buffer.alloc(0)),
  );
  const { port } = await using(listen(server));
  const tls = { ca: (await read('ca.pem')).toString() };
  const options = { guard: guard ?? createGuard({ allow: ['127.0.0.0/8'] }) };
  const check = async (): Promise<string[]> => {
    const attempt = await probeAt({ type: 'tls', host: 'localhost', port, tls }, options);
    expect(attempt.outcome).toBe('up');
    return attempt.warnings
      .filter(({ code }) => code === 'cert_revoked')
      .map(({ detail }) => detail);
  };
  return { check, downloads };
}

const REVOKED = 'the certificate of localhost was revoked on 2025-01-01, says';

it.each(['ca', 'responder'])('believes a staple that the %s signed', async (signer) => {
  const { check, downloads } = await serve('revoked', await stapleOf('revoked', signer), null);
  const judged = await openssl(
    'ocsp -respin answer -issuer ca.pem -cert revoked.pem -CAfile ca.pem -no_nonce',
  );
  expect(judged.stdout).toContain('revoked.pem: revoked');
  await expect.poll(check).toEqual([`${REVOKED} its stapled OCSP answer`]);
  expect(downloads).toEqual([]);
});

it("finds a certificate in its issuer's list, which it downloads once", async () => {
  await expect(
    openssl('verify -crl_check -CAfile ca.pem -CRLfile ca.crl revoked.pem'),
  ).rejects.toThrow('revoked');
  const { check, downloads } = await serve('revoked', null, await read('ca.der'));
  await expect.poll(check).toEqual([`${REVOKED} its issuer's revocation list`]);
  expect(await check()).toHaveLength(1);
  expect(downloads).toHaveLength(1);
});

it.each<[string, () => ReturnType<typeof serve>]>([
  ['a certificate that is not listed', async () => serve('good', null, await read('ca.der'))],
  ['a list that another key signed', async () => serve('revoked', null, await read('forger.der'))],
  ['a list that is unavailable', () => serve('revoked', null, null)],
  [
    'a staple that another key signed',
    async () => serve('revoked', await stapleOf('revoked', 'forger'), null),
  ],
  [
    'a staple that a server signed',
    async () => serve('revoked', await stapleOf('revoked', 'good'), null),
  ],
  [
    "another certificate's staple",
    async () => serve('good', await stapleOf('revoked', 'ca'), null),
  ],
  ['bytes that are neither', () => serve('revoked', Buffer.from('0\x05junk'), Buffer.from('junk'))],
])('is silent for %s', async (_what, start) => {
  const { check, downloads } = await start();
  expect([await check(), await check()]).toEqual([[], []]);
  await expect.poll(() => downloads).toHaveLength(1);
});

it('downloads no list from an address that the guard refuses', async () => {
  const guard = createGuard({ allow: ['localhost'] });
  const { check, downloads } = await serve('revoked', null, await read('ca.der'), guard);
  expect([await check(), downloads]).toEqual([[], []]);
});

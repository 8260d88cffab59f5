/** Revoked certificates, issued and judged by openssl. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { promisify } from 'node:util';
import { listen, startHttpTarget, type HttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { createGuard, type Guard } from '../../src/index.ts';
import { probeAt, using } from '../support/probing.ts';

let folder = '';
let lists: HttpTarget;
const read = (name: string): Promise<Buffer> => readFile(join(folder, name));
const openssl = (line: string) => promisify(execFile)('openssl', line.split(' '), { cwd: folder });
const NEW = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30';
const ISSUED = '-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'trustmonitor-revocation-'));
  lists = await startHttpTarget();
  await writeFile(
    join(folder, 'index'),
    'R\t491231000000Z\t250101000000Z\t1001\tunknown\t/CN=a\nV\t491231000000Z\t\t1002\tunknown\t/CN=b\n',
  );
  await writeFile(
    join(folder, 'ca.cnf'),
    '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=7\n',
  );
  for (const name of ['ca', 'forger']) {
    await openssl(`${NEW} -keyout ${name}.key -out ${name}.pem -subj /CN=Authority`);
    await openssl(
      `ca -config ca.cnf -gencrl -cert ${name}.pem -keyfile ${name}.key -out ${name}.crl`,
    );
    await openssl(`crl -in ${name}.crl -outform DER -out ${name}.der`);
  }
  await openssl(
    `${NEW} ${ISSUED} -keyout responder.key -out responder.pem -subj /CN=Responder -addext extendedKeyUsage=OCSPSigning`,
  );
  for (const [name, serial] of [
    ['revoked', '0x1001'],
    ['good', '0x1002'],
  ]) {
    const extensions = `-addext subjectAltName=DNS:localhost -addext crlDistributionPoints=URI:${lists.url}`;
    await openssl(
      `${NEW} ${ISSUED} -keyout ${name}.key -out ${name}.pem -subj /CN=localhost -set_serial ${serial} ${extensions}`,
    );
  }
});

afterAll(async () => {
  await lists.close();
  await rm(folder, { recursive: true });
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
  const server = createServer({ cert: await read(`${name}.pem`), key: await read(`${name}.key`) });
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
  await vi.waitFor(
    async () => expect(await check()).toEqual([`${REVOKED} its stapled OCSP answer`]),
    20_000,
  );
  expect(downloads).toEqual([]);
});

it("finds a certificate in its issuer's list, which it downloads once", async () => {
  await expect(
    openssl('verify -crl_check -CAfile ca.pem -CRLfile ca.crl revoked.pem'),
  ).rejects.toThrow('revoked');
  const { check, downloads } = await serve('revoked', null, await read('ca.der'));
  await vi.waitFor(
    async () => expect(await check()).toEqual([`${REVOKED} its issuer's revocation list`]),
    20_000,
  );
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
  await vi.waitFor(() => expect(downloads).toHaveLength(1), 20_000);
});

it('downloads no list from an address that the guard refuses', async () => {
  const guard = createGuard({ allow: ['localhost'] });
  const { check, downloads } = await serve('revoked', null, await read('ca.der'), guard);
  expect([await check(), downloads]).toEqual([[], []]);
});

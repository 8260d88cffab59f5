/** Orders the API's certificate from Pebble, Let's Encrypt's test CA, which fetches the challenge. */
import { X509Certificate } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { identityOf, makeCertificate } from '@trustmonitor/servers';
import { freePort } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { examineServer } from '../../../cli/src/commands/server/doctor/machine.ts';
import { ensureApiCertificate } from '../../src/server/api-certificate.ts';
import { certificateFiles, ensureCertificate } from '../../src/server/certificate.ts';
import { pathsOf } from '../../../cli-base/src/data-folder/paths.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';
import { hasPebble, startPebble } from '../support/pebble.ts';

const HOST = 'localhost';

async function server() {
  const folder = await scratchFolder();
  const files = certificateFiles(folder);
  await ensureCertificate(files, HOST);
  const keyOf = identityOf('', await readFile(files.key, 'utf8'), HOST);
  return {
    folder,
    files,
    keyOf,
    served: async () => new X509Certificate(await readFile(files.apiCertificate)),
    /** Simulates an earlier order of a 90-day certificate. */
    age(daysLeft: number) {
      const times = { validFromDays: daysLeft - 90, validForDays: daysLeft };
      return writeFile(
        files.acmeCertificate,
        makeCertificate({ commonName: 'earlier', names: [HOST], keyOf, ...times }).certificate,
      );
    },
  };
}

test(
  'is ordered once port 80 is open, kept, and renewed with a third of its time left',
  { tags: 'scenario' },
  async ({ skip }) => {
    if (!hasPebble()) skip('pebble is not installed (Debian package)');
    const one = await server();
    const { folder, files, served } = one;
    const authority = await startPebble(folder, files);

    const closed = { ...authority, port: await freePort() };
    expect(await ensureApiCertificate(files, HOST, closed)).toContain(
      '/.well-known/acme-challenge/',
    );
    expect((await served()).issuer).toContain('TrustMonitor');
    expect(await examineServer(pathsOf(folder))).toMatchObject([{ name: 'ACME' }]);

    expect(await ensureApiCertificate(files, HOST, authority)).toBeNull();
    expect((await served()).issuer).toContain('Pebble');
    expect((await served()).checkPrivateKey(one.keyOf.privateKey)).toBe(true);
    expect(await examineServer(pathsOf(folder))).toEqual([]);

    for (const [daysLeft, issuer] of [
      [31, 'earlier'],
      [29, 'Pebble'],
    ] as const) {
      await one.age(daysLeft);
      expect(await ensureApiCertificate(files, HOST, authority)).toBeNull();
      expect((await served()).issuer).toContain(issuer);
    }
  },
);

test.each([
  [5, 'earlier'],
  [-1, 'TrustMonitor'],
])(
  'with %i days left and the CA down, serves the certificate issued by %s',
  async (daysLeft, issuer) => {
    const one = await server();
    await one.age(daysLeft);
    const away = { directoryUrl: `https://127.0.0.1:${await freePort()}/dir`, port: 0 };
    expect(await ensureApiCertificate(one.files, HOST, away)).toContain('ECONNREFUSED');
    expect((await one.served()).issuer).toContain(issuer);
  },
);

/** The server's own certificates pass strict verification, also where a release made them, and agents keep their trust. */
// @module-tag scenario
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { identityOf, makeCertificate } from '@trustmonitor/servers';
import { because } from '@trustmonitor/testkit';
import { startTlsTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  certificateFiles,
  ensureCertificate,
} from '../../packages/supervisor/src/server/certificate.ts';
import { scratchFolder } from '../../packages/cli/test/support/harness.ts';
import { locateRecorded } from './recorded.ts';

const HOST = 'monitor.test';
const read = (file: string) => readFile(file, 'utf8');

function openssl(args: readonly string[], input = ''): string {
  const { stdout, stderr } = spawnSync('openssl', args, { encoding: 'utf8', input });
  return stdout + stderr;
}

const verify = (authority: string, leaf: string): string =>
  openssl(['verify', '-x509_strict', '-purpose', 'sslserver', '-CAfile', authority, leaf]);

describe.skipIf(because('it needs openssl', spawnSync('openssl', ['version']).status !== 0))(
  'certificates',
  () => {
    test.each([HOST, '192.0.2.7'])('of a new server at %s are strictly valid', async (host) => {
      const files = certificateFiles(await scratchFolder());
      await ensureCertificate(files, host);
      expect(verify(files.authority, files.certificate)).toMatch(/: OK\n$/);
      expect(openssl(['x509', '-text', '-in', files.certificate])).toContain(
        'Server Authentication',
      );
    });

    test('have UTCTime through 2049 only', () => {
      const { certificate } = makeCertificate({ commonName: HOST, validForDays: 36_500 });
      expect(openssl(['asn1parse'], certificate).match(/\w+TIME/g)).toEqual([
        'UTCTIME',
        'GENERALIZEDTIME',
      ]);
    });

    test('of 0.8.0 are issued again, once, and the old authority vouches for the new one', async () => {
      const folder = await scratchFolder();
      await cp(locateRecorded('0.8.0', 'tls'), join(folder, 'tls'), { recursive: true });
      const [old, files] = [
        certificateFiles(locateRecorded('0.8.0', '')),
        certificateFiles(folder),
      ];
      expect(openssl(['x509', '-text', '-in', old.certificate])).not.toContain('Key Identifier');

      expect(await ensureCertificate(files, HOST)).toBe(true);
      expect(verify(files.authority, files.certificate)).toMatch(/: OK\n$/);
      expect(await read(files.key)).toBe(await read(old.key));
      const [ca, reissued] = [await read(old.authority), await read(files.authority)];
      expect(new X509Certificate(reissued).validTo).toBe(new X509Certificate(ca).validTo);
      expect(await ensureCertificate(files, HOST)).toBe(false);
      expect(await read(files.authority)).toBe(reissued);

      const served = identityOf(await read(files.certificate), await read(files.key), HOST);
      // The join line has a pin only if this holds.
      expect(new X509Certificate(served.certificate).checkIssued(new X509Certificate(ca))).toBe(
        true,
      );
      const server = await startTlsTarget(served, () => undefined);
      onTestFinished(() => server.close());
      const agent = connect({ host: '127.0.0.1', port: server.port, servername: HOST, ca });
      await once(agent, 'secureConnect');
      agent.destroy();
    });
  },
);

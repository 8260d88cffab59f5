/** Client certificates: keys that cannot work are refused, and a rejection is down. */
import { spawn } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Identity,
  makeAuthority,
  makeCertificate,
  startTlsTarget,
} from '@trustmonitor/testkit/targets';
import { describe, expect, it, onTestFinished } from 'vitest';
import { UNSET_SECRET, validateMonitor } from '../../src/validate/index.ts';
import { probeAt, using } from '../support/probing.ts';

const authority = makeAuthority();
const ca = authority.certificate;
const server = makeCertificate({ commonName: 'leaf', names: ['localhost'], issuer: authority });
const known = makeCertificate({ commonName: 'known', issuer: authority });
const stranger = makeCertificate({ commonName: 'stranger', issuer: makeAuthority('Other') });

describe('a client key', () => {
  const saving = (key: string) => () => {
    const tls = { client: { certificate: known.certificate, key } };
    const steps = [{ name: 'Open', request: { url: 'https://shop.test/', tls } }];
    return validateMonitor({ name: 'shop', type: 'journey', steps }, {});
  };

  it('is accepted if it belongs to the certificate, or is not set yet', () => {
    expect(saving(known.key)).not.toThrow();
    expect(saving(UNSET_SECRET)).not.toThrow();
  });

  it('is refused otherwise', () => {
    const locked = {
      type: 'pkcs8',
      format: 'pem',
      cipher: 'aes-128-cbc',
      passphrase: 'x',
    } as const;
    const at = '/steps/0/request/tls/client/key';
    expect(saving(createPrivateKey(known.key).export(locked))).toThrow(`${at} is encrypted`);
    expect(saving(stranger.key)).toThrow(`${at} does not belong`);
    expect(saving('client.key')).toThrow(`${at} is not a private key`);
  });
});

describe('type: tls with a client certificate', () => {
  const showing = (port: number, { certificate, key }: Identity) =>
    probeAt({ type: 'tls', host: 'localhost', port, tls: { ca, client: { certificate, key } } });

  async function openssl(...options: string[]): Promise<number> {
    const cwd = await mkdtemp(join(tmpdir(), 'client-certificates-'));
    onTestFinished(() => rm(cwd, { recursive: true }));
    await writeFile(join(cwd, 'server.pem'), `${server.certificate}\n${server.key}`);
    await writeFile(join(cwd, 'ca.pem'), ca);
    const usual = 's_server -accept 127.0.0.1:0 -www -CAfile ca.pem -Verify 2 -verify_return_error';
    const child = spawn('openssl', [...usual.split(' '), ...options], { cwd });
    onTestFinished(() => void child.kill());
    let said = '';
    child.stdout.on('data', (chunk: Buffer) => (said += chunk.toString()));
    await expect.poll(() => said).toMatch(/ACCEPT .*:\d+\n/);
    return Number(/ACCEPT .*:(\d+)/.exec(said)?.[1]);
  }

  it.each(['-tls1_2', '-tls1_3', '-num_tickets 0'])(
    'agrees with OpenSSL %s',
    { tags: 'scenario' },
    async (options) => {
      const port = await openssl(...options.split(' '));
      expect((await showing(port, known)).failure).toBeNull();
      expect((await showing(port, stranger)).failure).toMatchObject({
        class: 'tls_handshake',
        detail: expect.stringContaining('unknown ca'),
      });
    },
  );

  it.each(['TLSv1.2', 'TLSv1.3'] as const)('sees a hang-up in %s', async (maxVersion) => {
    const options = { ca, requestCert: true, maxVersion };
    const { port } = await using(startTlsTarget(server, (socket) => socket.end(), options));
    expect((await showing(port, known)).failure).toBeNull();
    expect((await showing(port, stranger)).outcome).toBe('down');
  });
});

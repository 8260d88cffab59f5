import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { makeAuthority, makeCertificate } from '@trustmonitor/servers';
import { freePort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { listenTls } from '../../../src/api/http/listen-tls.ts';

test('former names get the fallback certificate, and the current name its own', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-tls-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const issuer = makeAuthority();
  const main = makeCertificate({ commonName: 'main', names: ['new.test'], issuer });
  const own = makeCertificate({ commonName: 'own', names: ['old.test', '127.0.0.1'], issuer });
  const saved = async (name: string, text: string) => {
    await writeFile(join(folder, name), text);
    return join(folder, name);
  };
  const settings = {
    host: '127.0.0.1',
    port: await freePort(),
    certFile: await saved('cert', main.certificate),
    keyFile: await saved('key', main.key),
    fallbackFile: await saved('both', `${own.key}\n${own.certificate}`),
  };
  const listener = await listenTls(createServer(), settings, pino({ level: 'silent' }));
  onTestFinished(() => listener.close());
  const servedTo = async (name: { servername?: string }) => {
    const socket = connect({
      ...name,
      host: settings.host,
      port: settings.port,
      ca: issuer.certificate,
    });
    await once(socket, 'secureConnect');
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  };
  expect(await servedTo({ servername: 'new.test' })).toBe('main');
  expect(await servedTo({ servername: 'old.test' })).toBe('own');
  expect(await servedTo({})).toBe('own');
});

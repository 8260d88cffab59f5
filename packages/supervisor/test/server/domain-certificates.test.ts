/** A status page's custom domain gets its certificate from Pebble, and a real coordinator serves it. */
// @module-tag scenario
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { connect } from 'node:tls';
import type { DomainCertificate } from '@trustmonitor/protocol';
import { freePort } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { startDnsServer } from '../../../probes/test/support/dns-server.ts';
import { certificateFiles, ensureCertificate } from '../../src/server/certificate.ts';
import { keepCertificates } from '../../src/server/renewal.ts';
import type { Broker } from '../../src/stack/nats.ts';
import type { Runtime } from '../../src/stack/runtime.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';
import { hasPebble, startPebble } from '../support/pebble.ts';

const DOMAIN = 'status.shop.example';
const network = await testNetwork();

test('a published domain gets its certificate at once, and a failure is reported', async ({
  skip,
}) => {
  if (!hasPebble()) skip('pebble is not installed (Debian package)');
  const root = await scratchFolder();
  const files = certificateFiles(root);
  await ensureCertificate(files, 'localhost');
  const dns = await startDnsServer(({ name, type }) => {
    if (name.startsWith('typo.')) return { rcode: 3 };
    return { answers: type === 'A' ? [{ name, type, data: '127.0.0.1' }] : [] };
  });
  onTestFinished(() => dns.close());
  const authority = await startPebble(root, files, ['-dnsserver', dns.address]);
  const environment: NodeJS.ProcessEnv = {
    TM_ACME_URL: authority.directoryUrl,
    TM_ACME_PORT: String(authority.port),
    TM_OUTBOUND_CA_FILE: files.authority,
    TM_TLS_CERT_FILE: files.apiCertificate,
  };
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const said: string[] = [];
  const say = (line: string) => void said.push(line);
  const runtime = { paths: { root }, settings: { environment }, signal: stopping.signal, say };
  await keepCertificates('localhost', {} as Broker, runtime as unknown as Runtime);
  const tls = {
    host: '127.0.0.1',
    port: await freePort(),
    certFile: files.certificate,
    keyFile: files.key,
  };
  await network.start({ tls: { ...tls, domainsFolder: environment['TM_TLS_DOMAINS_DIR'] } });
  const { api } = network;
  const put = (id: string, fields: object) =>
    api.call('PUT', `/v1/status-pages/${id}`, {
      body: { id, title: `Page ${id}`, groups: [{ name: 'All' }], ...fields },
    });
  const certificateOf = (id: string) =>
    api.get<DomainCertificate>(`/v1/status-pages/${id}/certificate`);

  await put('draft', { domain: 'secret.shop.example', draft: true });
  await put('shop', { domain: DOMAIN });
  await expect.poll(() => certificateOf('shop')).toMatchObject({ state: 'issued', error: null });
  // Pebble makes a new root at each start.
  const socket = connect({
    host: tls.host,
    port: tls.port,
    servername: DOMAIN,
    rejectUnauthorized: false,
  });
  await once(socket, 'secureConnect');
  const served = socket.getPeerX509Certificate();
  expect([served?.checkHost(DOMAIN), served?.issuer]).toEqual([
    DOMAIN,
    expect.stringContaining('Pebble'),
  ]);
  socket.write(`GET / HTTP/1.1\r\nHost: ${DOMAIN}\r\nConnection: close\r\n\r\n`);
  expect((await socket.toArray()).join('')).toContain('Page shop');

  await put('shop', { domain: 'typo.shop.example' });
  await expect.poll(() => certificateOf('shop')).toMatchObject({ state: 'failed' });
  expect((await readdir(files.domains)).toSorted()).toEqual([
    'domains.txt',
    'typo.shop.example.failure',
  ]);
  expect(dns.questions.filter(({ name }) => name.startsWith('secret.'))).toEqual([]);
  await expect
    .poll(() => said)
    .toContainEqual(expect.stringContaining('no certificate for a status page'));
});

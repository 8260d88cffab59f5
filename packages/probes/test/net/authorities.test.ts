/** The machine's store is a file here, which `SSL_CERT_FILE` names. A process reads it once, so each case has its own. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { makeAuthority, makeCertificate, startTlsTarget } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { probeAt, using } from '../support/probing.ts';

const folder = await mkdtemp(join(tmpdir(), 'tm-authorities-'));
afterAll(() => rm(folder, { recursive: true }));

const [company, stranger] = [makeAuthority('Company'), makeAuthority('Stranger')];
const store = join(folder, 'store.pem');
await writeFile(store, company.certificate);
const leafOf = (issuer: typeof company) =>
  makeCertificate({ commonName: 'x', names: ['localhost'], issuer });

/** Serves a page for each authority at `ports`, and returns what `script` prints. */
async function runOnMachine(script: string): Promise<string> {
  const identities = [company, stranger]
    .map(leafOf)
    .map(({ certificate, key }) => ({ cert: certificate, key }));
  const whole = `
    const https = await import('node:https');
    const ports = ${JSON.stringify(identities)}.map(
      (one) => https.createServer(one, (_, reply) => reply.end()).listen(0).address().port,
    );
    ${script}
    process.exit();`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '-e', whole],
    { cwd: import.meta.dirname, env: { SSL_CERT_FILE: store, SSL_CERT_DIR: folder } },
  );
  return stdout;
}

test('a check trusts the machine’s authorities, unless it names its own', async () => {
  const printed = await runOnMachine(`
    const { completeMonitorWithSecrets } = await import('@trustmonitor/protocol');
    const { runCheck } = await import('@trustmonitor/probes');
    const [known, other] = ports.map((port) => 'https://localhost:' + port + '/');
    const http = { tls: { ca: ${JSON.stringify(stranger.certificate)} } };
    for (const input of [{ url: known }, { url: other }, { url: known, http }]) {
      const { monitor } = completeMonitorWithSecrets({ name: 'x', timeout: '30s', ...input });
      const [{ outcome, response }] = await runCheck(monitor.check, {
        deadlineAt: performance.now() + 60_000,
        signal: new AbortController().signal,
        guard: { refusal: () => null },
        userAgent: 'test',
      });
      console.log(outcome, response.certificates.length);
    }`);
  expect(printed).toBe('up 2\ndown 1\ndown 1\n');
});

test('so does a request that is no check', async () => {
  const printed = await runOnMachine(`
    const { outbound } = await import('@trustmonitor/outbound');
    for (const port of ports) {
      const sent = outbound.fetch('https://localhost:' + port + '/', {});
      console.log(await sent.then(({ status }) => status, () => 'refused'));
    }`);
  expect(printed).toBe('200\nrefused\n');
});

test('the reason for a chain that ends early says that it may be incomplete', async () => {
  const upper = makeCertificate({ commonName: 'Upper', issuer: company, isAuthority: true });
  const lower = makeCertificate({ commonName: 'Lower', issuer: upper, isAuthority: true });
  const leaf = leafOf(lower);
  const certificate = leaf.certificate + lower.certificate;
  const { port } = await using(startTlsTarget({ ...leaf, certificate }));
  const tls = { ca: company.certificate };
  const { failure } = await probeAt({ type: 'tls', host: 'localhost', port, tls });
  expect(failure?.detail).toContain('"Upper" is not trusted. Either the chain is incomplete');
});

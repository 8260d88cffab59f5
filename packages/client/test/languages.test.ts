/** The Python and Go clients, generated from the server's document, each in the scenario of `scenario/`, over the server's own certificate. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { currentProgram } from '../../../test/support/current-programs.ts';
import { isLongRun } from '../../../test/support/long-run.ts';
import { certificateFiles, ensureCertificate } from '../../supervisor/src/server/certificate.ts';
import { GROUP } from '../../coordinator/test/support/messages.ts';
import { testNetwork } from '../../coordinator/test/support/network.ts';
import { writeClients } from '../src/generate/write.ts';

const run = promisify(execFile);
const network = await testNetwork();
const folder = await mkdtemp(join(tmpdir(), 'tm-clients-'));
afterAll(() => rm(folder, { recursive: true }));
const files = certificateFiles(folder);
await ensureCertificate(files, 'monitor.test');
const tls = {
  host: '127.0.0.1',
  port: await freePort(),
  certFile: files.certificate,
  keyFile: files.key,
};
await network.start({ tls });
const { api } = network;
await writeClients(api.url, folder);
await cp(join(import.meta.dirname, 'scenario'), folder, { recursive: true });

/** A line to the API that breaks instead of passing on a stream's first event, once for each scenario. */
let isBreaking = false;
const line = createServer((client) => {
  const server = connect(Number(new URL(api.url).port), '127.0.0.1');
  client.pipe(server);
  server.on('data', (chunk: Buffer) => {
    if (!isBreaking || !chunk.includes('event: ')) return void client.write(chunk);
    isBreaking = false;
    client.destroy();
  });
  for (const [one, other] of [
    [client, server],
    [server, client],
  ] as const)
    one.on('error', () => undefined).on('close', () => other.destroy());
}).listen(0, '127.0.0.1');
await once(line, 'listening');
afterAll(() => void line.close());

const env = {
  ...process.env,
  TM_URL: `https://127.0.0.1:${tls.port}`,
  BREAKING_URL: `http://127.0.0.1:${(line.address() as AddressInfo).port}`,
  WEBHOOK: JSON.stringify(GROUP),
  SSL_CERT_FILE: files.authority,
  TM_TOKEN: await network.token(),
  no_proxy: '*',
  GOCACHE: join(folder, 'cache'),
  GOPATH: join(folder, 'modules'),
  GOPROXY: 'off',
  CGO_ENABLED: '0',
};

const PYTHON = {
  language: 'python',
  probe: ['-c', 'from typing import NotRequired'],
  args: ['scenario.py'],
};
const GO = { language: 'go', probe: ['version'], args: ['run', './scenario'] };
/** It first compiles its standard library, which takes minutes on a busy machine. */
const CURRENT_GO = { ...GO, id: 'new-go', needs: 'a current Go', program: currentProgram('go') };

test.for([
  { ...PYTHON, id: 'old-python', needs: 'Python 3.11', program: 'python3' },
  { ...PYTHON, id: 'new-python', needs: 'a current Python', program: currentProgram('python3') },
  { ...GO, id: 'old-go', needs: 'Go 1.19', program: 'go' },
  ...(isLongRun ? [CURRENT_GO] : []),
])(
  '$needs: creates a monitor, acknowledges, writes back what it read, and resumes events',
  { timeout: 900_000 },
  async ({ id, language, needs, program, probe, args }, { skip, signal }) => {
    await run(program, probe).catch(() => skip(`${needs} is not installed`));
    network.showLogsOnFailure();
    isBreaking = true;
    network.behave(id, ({ check }) => (JSON.stringify(check).includes('/broken') ? 'down' : 'up'));
    const { stdout } = await run(program, args, {
      cwd: join(folder, language),
      env: { ...env, MONITOR: id },
      signal,
    });
    expect(stdout.trimEnd().split('\n')).toEqual([
      'created Café 1',
      'acknowledged by admin',
      'written back 1',
      'patched 2',
      'incident.resolved',
      `listed ${id}`,
      'paged 3',
      'notified incident.resolved checkout 3',
      'refused 404 not_found',
    ]);
    expect(isBreaking).toBe(false);
    expect(await api.monitor(id)).toMatchObject({ group: null, alerts: [] });
  },
);

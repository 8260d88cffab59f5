/** The Python and Go clients, generated from the server's document, each in the scenario of `scenario/`. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { testNetwork } from '../../coordinator/test/support/network.ts';
import { writeClients } from '../src/generate/write.ts';

const run = promisify(execFile);
const network = await testNetwork();
await network.start();
const { api } = network;
const folder = await mkdtemp(join(tmpdir(), 'tm-clients-'));
afterAll(() => rm(folder, { recursive: true }));
await writeClients(api.url, folder);
await cp(join(import.meta.dirname, 'scenario'), folder, { recursive: true });
const env = {
  ...process.env,
  TM_URL: api.url,
  TM_TOKEN: await network.token(),
  no_proxy: '*',
  GOCACHE: join(folder, 'cache'),
  GOPATH: join(folder, 'modules'),
  GOPROXY: 'off',
};

test.for([
  {
    id: 'python',
    needs: 'Python 3.11',
    program: 'python3',
    probe: ['-c', 'from typing import NotRequired'],
    args: ['scenario.py'],
  },
  { id: 'go', needs: 'Go 1.19', program: 'go', probe: ['version'], args: ['run', './scenario'] },
])(
  '$id: creates a monitor, acknowledges, writes back what it read, and resumes events',
  async ({ id, needs, program, probe, args }, { skip, signal }) => {
    await run(program, probe).catch(() => skip(`${needs} is not on PATH`));
    network.showLogsOnFailure();
    network.behave(id, ({ check }) => (JSON.stringify(check).includes('/broken') ? 'down' : 'up'));
    const { stdout } = await run(program, args, { cwd: join(folder, id), env, signal });
    expect(stdout.trimEnd().split('\n')).toEqual([
      'created Café 1',
      'acknowledged by admin',
      'written back 1',
      'patched 2',
      'incident.resolved',
      `listed ${id}`,
      'refused 404 not_found',
    ]);
    expect(await api.monitor(id)).toMatchObject({ group: null, alerts: [] });
  },
);

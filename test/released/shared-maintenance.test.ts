/** A client's report names only their part of a shared window. Released verifiers and audits know no parts, and accept it. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { formatTimestamp } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { THREE, testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { readEvidence } from '../../packages/coordinator/test/support/read-published.ts';
import { visitorOf } from '../../packages/coordinator/test/support/visitor.ts';
import { CLI } from '../support/program.ts';
import { NOT_IN_CLONE, PREVIOUS, releasedProgram } from './program.ts';

const released = await releasedProgram(PREVIOUS);
const network = await testNetwork(THREE, { hasLog: true });
await network.start();
const { api, keys } = network;
const { write } = visitorOf(network);

test.skipIf(because(NOT_IN_CLONE, released === null))(
  'this release and the previous one verify the report, and audit the log',
  async () => {
    const groups = ['bakery', 'garage'];
    for (const group of groups) await network.watch(`${group}-site`, { group, alerts: [] });
    await write('POST', '/v1/slas', { name: 'bakery', selector: { groups: ['bakery'] } });
    const from = formatTimestamp(Date.now());
    const window = { id: 'garage-night', selector: { groups }, reason: 'The garage moves in' };
    await write('POST', '/v1/maintenance', {
      ...window,
      from,
      until: formatTimestamp(Date.now() + 3_600_000),
    });
    await write('POST', '/v1/maintenance/garage-night/end');
    const period = new URLSearchParams({ from, to: formatTimestamp(Date.now()) }).toString();
    const { text } = await until('the report', async () => {
      const answer = await api.call('GET', `/v1/monitors/bakery-site/report?${period}`);
      return answer.status === 200 && answer;
    });
    expect(readEvidence(text)).toContain('Planned maintenance');
    expect(readEvidence(text)).not.toContain('garage');

    const file = join(keys.folder, 'report.json');
    await writeFile(file, text);
    const env = { TM_URL: api.url, TM_TOKEN: await network.token() };
    for (const cli of [CLI, released!.cli]) {
      const run = (...args: string[]) =>
        promisify(execFile)(process.execPath, [cli, ...args, '--root', keys.rootFile], { env });
      await run('verify', file);
      expect((await run('log', 'audit')).stdout).toContain('6 statements on 3 windows');
    }
  },
);

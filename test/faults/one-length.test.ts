/** A real server is killed while three real agents go on checking. The previous release then verifies what it signs. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  formatSpan,
  formatTimestamp,
  outageLength,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { succeed } from '../support/installed.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { isLongRun } from '../support/long-run.ts';
import { CLI } from '../support/program.ts';
import { startTarget } from '../support/target.ts';
import { expectFenced, expectNotified } from './support/invariants.ts';
import { say } from './support/scale.ts';
import { REGIONS, startWorld, verdict } from './support/world.ts';

const INTERVAL_MS = 3_000;
/** Agents begin to repeat after about five seconds. */
const SILENCE_MS = 8_000;
/** Long enough to confirm a change. */
const STEP_MS = 4 * INTERVAL_MS;
const CHECKED = ['outlasts', 'early', 'within', 'relapse'];
const COMPOSITES = { 'early-site': 'early', 'within-site': 'within' };

const released = releasedProgram();
const world =
  released === null || !isLongRun
    ? null
    : await startWorld({ env: () => ({ TM_LOOP_DELAY_LIMIT_MS: '60000' }) });

test.skipIf(because(NOT_BUILT, released === null))(
  'one outage has one length',
  { tags: 'long' },
  async () => {
    const { network, sql, receiver } = world!;
    const { api, rootFile } = network;
    showLogsOnFailure(network, REGIONS);
    const folder = dirname(rootFile);
    const env = { TM_URL: api.url, TM_TOKEN: api.token, TM_DATA_DIR: folder };
    await succeed(['keys', 'vouch', '--root-key', join(folder, 'root.pem')], env);
    const put = async (path: string, body: object): Promise<void> =>
      expect((await api.call('PUT', `/v1/${path}`, body)).status).toBe(200);
    const targets = new Map<string, Awaited<ReturnType<typeof startTarget>>>();
    const truths: Record<string, { fromMs: number; toMs: number }[]> = {};
    for (const id of CHECKED) {
      const target = await startTarget();
      onTestFinished(() => target.close());
      const settings = { interval: '3s', timeout: '2s', confirm: { rounds: 2, after: '1s' } };
      await put(`monitors/${id}`, { name: id, url: target.url, ...settings });
      targets.set(id, target);
      truths[id] = [];
    }
    for (const [id, member] of Object.entries(COMPOSITES)) {
      await put(`monitors/${id}`, { name: id, type: 'composite', members: [member] });
      truths[id] = truths[member]!;
    }
    for (const id of Object.keys(truths)) {
      await verdict(world!, id, 'up');
      await until(
        'its rule',
        async () => (await api.call('GET', `/log/monitors/${id}`)).status === 200,
      );
    }
    const change = (failing: readonly string[], healing: readonly string[] = []): void => {
      for (const id of failing) {
        targets.get(id)!.fail('all');
        truths[id]!.push({ fromMs: Date.now(), toMs: Infinity });
      }
      for (const id of healing) {
        targets.get(id)!.fail([]);
        truths[id]!.at(-1)!.toMs = Date.now();
      }
    };
    const pages = (count: number) =>
      until(
        `${count} pages`,
        async () =>
          (await sql.count(
            'alert_event',
            "step = 'opened' and key in (select id::text from incident)",
          )) >= count,
      );

    const startMs = Date.now();
    change(['early', 'relapse']);
    await pages(3);
    await expectNotified(world!);
    await network.coordinator.end('SIGKILL');
    const gap = { fromMs: Date.now(), toMs: Infinity };
    // Nobody can be asked in a gap, so only the time tells what the agents have seen.
    await sleep(SILENCE_MS);
    change(['outlasts', 'within'], ['early', 'relapse']);
    await sleep(STEP_MS);
    change(['relapse'], ['within']);
    await sleep(STEP_MS);
    await network.startCoordinator();
    gap.toMs = Date.now();
    await pages(5);
    change([], ['outlasts', 'relapse']);
    await until(
      'all to be over',
      async () =>
        (await sql.count('late_round')) + (await sql.count('incident', 'resolved_at is null')) ===
        0,
    );

    const period = `from=${formatTimestamp(startMs)}&to=${formatTimestamp(Date.now())}`;
    const download = (name: string, path: string): Promise<string> =>
      until(path, async () => {
        const headers = { authorization: `Bearer ${api.token}` };
        const answer = await fetch(`${api.url}/v1/${path}`, { headers });
        const [file, bytes] = [join(folder, name), await answer.bytes()];
        await writeFile(file, bytes);
        return answer.ok && file;
      });
    /** Rejects unless the command succeeds. */
    const run = async (cli: string, ...args: string[]): Promise<string> => {
      return (
        await promisify(execFile)(process.execPath, [cli, ...args, '--root', rootFile], { env })
      ).stdout;
    };
    for (const [id, outages] of Object.entries(truths)) {
      const { body } = await api.call<{ data: IncidentResource[] }>(
        'GET',
        `/v1/incidents?monitor=${id}`,
      );
      const incidents = body.data.toReversed();
      expect(incidents, id).toHaveLength(outages.length);
      for (const [i, one] of incidents.entries()) {
        const [lengthMs, { fromMs, toMs }] = [outageLength(one, 0), outages[i]!];
        say(
          'one length',
          `${id}: ${toMs - fromMs} ms are told as ${lengthMs} ms, unsigned: ${one.unsigned}`,
        );
        expect.soft(Math.abs(lengthMs - (toMs - fromMs)), id).toBeLessThan(3 * INTERVAL_MS);
        if (fromMs < gap.fromMs || toMs > gap.toMs) {
          const recovery = await until(`the recovery of ${id}`, () =>
            receiver.notifications.find(
              ({ type, incident }) => type === 'incident.resolved' && incident === one.id,
            ),
          );
          expect.soft(recovery, id).toMatchObject({ outageMs: one.outageMs });
          expect.soft(/down again/.test(recovery.summary), id).toBe(id === 'relapse' && i === 0);
        }
        if (one.unsigned === 'all') continue;
        const file = await download(`${one.id}.pdf`, `incidents/${one.id}/evidence?format=pdf`);
        const said = `was down for ${formatSpan(lengthMs)}`;
        expect.soft(await run(CLI, 'verify', file), id).toContain(said);
        expect.soft(await run(released!.cli, 'verify', file), id).toContain(said);
      }
      const report = await download(`${id}.json`, `monitors/${id}/report?${period}`);
      expect.soft(await run(released!.cli, 'verify', report), id).toContain('Uptime');
      expect.soft(await run(CLI, 'log', 'audit', '--report', report), id).toContain('AGREES');
    }
    await expectNotified(world!);
    await expectFenced(world!);
    expect(await run(CLI, 'log', 'audit')).toContain('signed again with late results');
  },
);

/**
 * Agents go on checking, on the small internet. Outages begin and end before, within and after a gap, at seeded times.
 * One public region runs the previous release, whose verifier also reads the reports.
 */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { formatTimestamp } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { startInternet, whyNoInternet } from '@trustmonitor/testkit/internet';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import type { ReportAudit } from '../../packages/auditor/src/recompute/audit-report.ts';
import { tm } from '../../packages/cli/test/support/harness.ts';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { isLongRun, SEED } from '../support/long-run.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { AGENT } from '../support/program.ts';
import { expectFenced, expectNotified } from './support/invariants.ts';
import { say } from './support/scale.ts';
import { fragileBroker, type FragileServer } from './support/servers.ts';
import { startWorld, verdict } from './support/world.ts';
import { succeed } from '../support/installed.ts';

const INTERVAL_MS = 5_000;
const PUBLIC = ['ap', 'eu', 'us', 'old'];
const REGIONS = [...PUBLIC, 'office'];
/** In seconds from the start of the gap. The server's gap is long enough for its message. */
const GAP_S = 65;
const PHASES = {
  before: [-18, -14],
  early: [8, 15],
  late: [35, 45],
  end: [GAP_S - 3, GAP_S + 3],
  after: [GAP_S + 30, GAP_S + 35],
} as const;
type Phase = keyof typeof PHASES;
const OUTAGES: readonly (readonly [Phase, Phase])[] = [
  ['before', 'early'],
  ['before', 'after'],
  ['early', 'late'],
  ['early', 'end'],
  ['late', 'after'],
];

const released = releasedProgram();
const why = released === null ? NOT_BUILT : whyNoInternet();
const there = why === null ? await start() : null;

async function start() {
  const internet = await startInternet(REGIONS);
  // A busy machine is not the subject.
  const settings: Record<string, string> = {
    ...(await internet.prepareAgents()),
    TM_LOOP_DELAY_LIMIT_MS: '60000',
  };
  let broker: FragileServer | undefined;
  const world = await startWorld({
    regions: REGIONS,
    members: REGIONS.map((region) => ({ region, group: region, private: region === 'office' })),
    broker: async (config) => {
      broker = await fragileBroker(config);
      settings['TM_NATS_URL'] = await internet.reach('broker', broker.url);
      return broker;
    },
    agentScript: (region) => (region === 'old' ? released!.agent : AGENT),
    env: (name) => (REGIONS.includes(name) ? settings : {}),
    wrapper: (name) => internet.wrapper(name),
  });
  const { api, rootFile } = world.network;
  const env = { TM_URL: api.url, TM_TOKEN: api.token, TM_DATA_DIR: dirname(rootFile) };
  await succeed(['keys', 'vouch', '--root-key', join(dirname(rootFile), 'root.pem')], env);
  return { internet, broker: broker!, ...world };
}

interface Fault {
  readonly begin: () => unknown;
  readonly end: () => unknown;
  readonly hasApi: boolean;
}

const cut = (regions: readonly string[]): Fault => ({
  begin: () => regions.forEach((region) => there!.internet.swallow(region, 'broker')),
  end: () => regions.forEach((region) => there!.internet.heal(region)),
  hasApi: true,
});

const FAULTS = {
  'server-killed': {
    begin: () => there!.network.coordinator.end('SIGKILL'),
    end: () => there!.network.startCoordinator(),
    hasApi: false,
  },
  'office-cut': cut(['office']),
  'server-cut': cut(REGIONS),
  'broker-killed': {
    begin: () => there!.broker.kill(),
    end: () => there!.broker.startAgain(),
    hasApi: true,
  },
  'region-cut': cut(['eu']),
} satisfies Record<string, Fault>;
type Name = keyof typeof FAULTS;

interface Target {
  readonly id: string;
  readonly input: { readonly url: string };
  readonly downMs: number;
  readonly phases: readonly Phase[];
}

async function write({ id, input }: Target, changes = {}): Promise<void> {
  const { status, body } = await there!.network.api.call('PUT', `/v1/monitors/${id}`, {
    ...input,
    ...changes,
  });
  expect(status, JSON.stringify(body)).toBe(200);
}

/** Monitors with their targets. The last three are healthy as far as they are asked to be checked. */
async function setUp(
  fault: Name,
  at: (seconds: number) => number,
  isEdited: () => boolean,
): Promise<Target[]> {
  const draw = (id: string, phase: Phase): number => {
    const [least, most] = PHASES[phase];
    return (
      least +
      ((most - least) * hash('sha256', `${SEED} ${id} ${phase}`, 'buffer').readUInt8()) / 255
    );
  };
  const plans = [
    ...OUTAGES.map((phases) => ({ name: phases.join('-'), phases })),
    ...['healthy', 'edited', 'paused'].map((name) => ({ name, phases: [] })),
  ];
  const targets: Target[] = [];
  for (const { name, phases } of plans) {
    const id = `${fault}-${name}`;
    const [from = 0, to = 0] = phases.map((phase) => draw(id, phase));
    // The cut-off agents still check what the edit and the pause have ended.
    const isAbandoned = FAULTS[fault].hasApi && (name === 'edited' || name === 'paused');
    const fails = (region: string, now = Date.now()): boolean =>
      (now >= at(from) && now < at(to)) ||
      (isAbandoned && now > at(25) && isEdited()) ||
      (fault === 'region-cut' && region === 'eu' && now > at(5) && now < at(GAP_S - 5));
    const url = await there!.internet.host(`${id}.test`, (region) => (fails(region) ? 503 : 200));
    const input = {
      name: id,
      url,
      interval: '5s',
      timeout: '4s',
      confirm: { rounds: 2, after: '2s' },
      regions: fault === 'office-cut' ? ['office'] : ['*'],
    };
    targets.push({ id, input, phases, downMs: (to - from) * 1_000 });
    await write(targets.at(-1)!);
  }
  for (const { id } of targets) {
    await verdict(there!, id, 'up');
    await until(
      'its rule',
      async () => (await there!.network.api.call('GET', `/log/monitors/${id}`)).status === 200,
    );
  }
  return targets;
}

/** Has the report verified by the previous release, and audited. */
async function auditReports(targets: readonly Target[], period: string): Promise<ReportAudit[]> {
  const { api, rootFile } = there!.network;
  const [files, audits] = [[] as string[], [] as ReportAudit[]];
  for (const { id } of targets) {
    const text = await until(`the report of ${id}`, async () => {
      const answer = await fetch(`${api.url}/v1/monitors/${id}/report?${period}`, {
        headers: { authorization: `Bearer ${api.token}` },
      });
      const body = await answer.text();
      expect(answer.status, body).toBe(200);
      return body;
    });
    const file = join(dirname(rootFile), `${id}.json`);
    await writeFile(file, text);
    files.push(file);
    const args = ['log', 'audit', '--report', file, '--root', rootFile, '--url', api.url, '--json'];
    const { stdout, stderr } = await tm(args, { env: { TM_TOKEN: api.token } });
    expect(stdout, stderr).not.toBe('');
    audits.push(...(JSON.parse(stdout) as { reports: ReportAudit[] }).reports);
  }
  await promisify(execFile)(process.execPath, [
    released!.cli,
    'verify',
    ...files,
    '--root',
    rootFile,
  ]);
  return audits;
}

test
  .skipIf(because(why ?? '', there === null))
  .each((isLongRun ? Object.keys(FAULTS) : ['broker-killed']) as Name[])(
  'fault 33: %s',
  async (name) => {
    const { network, sql, receiver } = there!;
    showLogsOnFailure(network, ['eu', 'office']);
    const fault = FAULTS[name];
    let startMs = Infinity;
    const at = (seconds: number): number => startMs + seconds * 1_000;
    const reach = (seconds: number) => sleep(Math.max(0, at(seconds) - Date.now()));
    let editedAtMs = Infinity;
    const targets = await setUp(name, at, () => Date.now() > editedAtMs + INTERVAL_MS);
    const [healthy, edited, paused] = targets.slice(-3) as [Target, Target, Target];
    const earlier = receiver.notifications.length;
    startMs = Date.now() + 20_000;
    await reach(0);
    await fault.begin();
    await reach(15);
    if (fault.hasApi) await write(edited, { url: healthy.input.url });
    if (fault.hasApi) await write(paused, { enabled: false });
    editedAtMs = Date.now();
    await reach(GAP_S);
    await fault.end();
    await reach(PHASES.after[1] + 15);
    await until(
      'all to be over',
      async () =>
        (await sql.count('late_round')) + (await sql.count('incident', 'resolved_at is null')) ===
        0,
    );

    const audits = await auditReports(
      targets,
      `from=${formatTimestamp(at(-20))}&to=${formatTimestamp(at(PHASES.after[1] + 10))}`,
    );
    const errorsMs = audits.map(({ reported }, i) =>
      Math.round(reported.downMs - targets[i]!.downMs),
    );
    say(
      `fault 33, ${name}, seed ${SEED}`,
      `downtime minus truth in ms: ${errorsMs.join(' ')}; not measured: ${audits.map(({ reported }) => reported.unmeasuredMs).join(' ')}`,
    );
    for (const [i, { id, downMs, phases }] of targets.entries()) {
      expect
        .soft(
          audits[i]!.findings.filter(({ level }) => level !== 'note'),
          id,
        )
        .toEqual([]);
      // On a full machine, the coordinator is slow to resume its rounds.
      expect
        .soft(Math.abs(errorsMs[i]!), id)
        .toBeLessThanOrEqual(downMs && (isLongRun ? 2 : 6) * INTERVAL_MS);
      expect.soft(await sql.count('incident', 'monitor = $1', [id]), id).toBe(Math.sign(downMs));
      const pages = await sql.count(
        'alert_event e, incident i',
        "e.key = i.id::text and e.step = 'opened' and i.monitor = $1",
        [id],
      );
      expect
        .soft(pages, id)
        .toBeLessThanOrEqual(phases.join() === 'early,late' && name !== 'region-cut' ? 0 : 1);
    }
    const messages = () =>
      receiver.notifications
        .slice(earlier)
        .filter(({ summary }) => summary.includes(`Agents went on checking: ${name}-`));
    if (name !== 'region-cut')
      say('fault 33', (await until('the message about the gap', () => messages()[0])).summary);
    await expectNotified(there!);
    await expectFenced(there!);
    for (const target of targets) await write(target, { enabled: false });
  },
);

/** A server is away for two minutes, and its scripted agents deliver what they saw: incidents, messages, reports and audits. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readProof } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  formatTimestamp,
  HOUR_MS,
  type IncidentDetail,
  type RootFile,
  type Vote,
} from '@trustmonitor/protocol';
import type { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { openDatabase } from '../../../coordinator/src/platform/store/database.ts';
import { insertFinding } from '../../../coordinator/src/alerting/catch-up/findings-table.ts';
import { requireReturned } from '../../../coordinator/src/publishing/reports/late-results.ts';
import { testNetwork, THREE } from '../../../coordinator/test/support/network.ts';
import { startReceiver } from '../../../coordinator/test/support/receiver.ts';
import { StandingAgent } from '../../../coordinator/test/support/standing-agent.ts';
import { expectVerified } from '../../../coordinator/test/support/verify.ts';
import type { ReportAudit } from '../../src/recompute/audit-report.ts';
import { tm } from '../../../cli/test/support/harness.ts';
import { trustedRing } from '../../src/log/trust.ts';

const network = await testNetwork([...THREE, { ...THREE[1]!, agent: 'eu-2' }], {
  movesClock: true,
  hasLog: true,
});
const receiver = await startReceiver();
afterAll(() => receiver.close());
const { sql, keys } = network;
const agents = network.agents.map((one) => new StandingAgent(one));

const GAP_S = 120;
const END_S = 170;
const INTERVAL_MS = 10_000;
/** In seconds from the start of the gap. */
const OUTAGES: Record<string, [number, number][]> = {
  healthy: [],
  within: [[30, 80]],
  early: [[-20, 40]],
  until: [[60, GAP_S]],
  lasting: [[10, Infinity]],
  relapse: [
    [-20, 20],
    [70, Infinity],
  ],
  both: [[-20, Infinity]],
  worse: [[40, Infinity]],
};
/** One region sees `worse` fail from then on. */
const PARTIAL_S = -20;
let startMs = Infinity;
let fromMs = 0;
let signedEarly = '';
/** Two intervals, and the real time that the coordinator's starts take, in which the scripted agents check nothing. */
let toleranceMs = 2 * INTERVAL_MS;
const at = (seconds: number): number => startMs + seconds * 1_000;
const see = (monitor: string, atMs: number): Vote =>
  OUTAGES[monitor]?.some(([from, to]) => at(from) <= atMs && atMs < at(to)) ? 'down' : 'up';
const seeFrom =
  (agent: StandingAgent) =>
  (monitor: string, atMs: number): Vote =>
    monitor === 'worse' && agent === agents[0] && atMs >= at(PARTIAL_S)
      ? 'down'
      : see(monitor, atMs);

async function put(path: string, body: object): Promise<void> {
  const { status, text } = await network.api.call('PUT', `/v1/${path}`, { body });
  expect(status, text).toBe(200);
}

const passUntil = <T>(what: string, look: Parameters<typeof until<T>>[1]): Promise<T> =>
  network.fastForwardUntil<T>(what, async () => {
    await Promise.all(agents.map((one) => one.beat()));
    return look();
  });

const askReport = (monitor: string, toMs: number) =>
  network.api.call(
    'GET',
    `/v1/monitors/${monitor}/report?from=${formatTimestamp(fromMs)}&to=${formatTimestamp(toMs)}`,
  );

async function download(monitor: string, toMs = at(END_S)): Promise<string> {
  const { status, text } = await passUntil('the report', async () => {
    const answer = await askReport(monitor, toMs);
    return answer.status !== 409 && answer;
  });
  expect(status, text).toBe(200);
  const file = join(keys.folder, `${monitor}-${toMs}.json`);
  await writeFile(file, text);
  return file;
}

async function audit(file: string): Promise<ReportAudit> {
  const args = ['--report', file, '--root', keys.rootFile, '--url', network.api.url, '--json'];
  const { stdout, stderr } = await tm(['log', 'audit', ...args], {
    env: { TM_TOKEN: await network.token() },
  });
  expect(stdout, stderr).not.toBe('');
  const [found] = (JSON.parse(stdout) as { reports: [ReportAudit] }).reports;
  expect(found.findings.filter(({ level }) => level !== 'note')).toEqual([]);
  return found;
}

const listStanding = (): string[] =>
  agents.flatMap(({ jobs }) => jobs.map(({ monitor }) => monitor));

async function listSent(channel: string) {
  const rows = await sql.rows<{ one: { type: string; monitor?: { id: string } } }>(
    `select one from outbox, jsonb_array_elements(coalesce(payload -> 'alerts', jsonb_build_array(payload))) as one
      where channel = $1 order by number`,
    [channel],
  );
  return rows.map(({ one }) => one);
}

beforeEach(() => network.showLogsOnFailure());

test('one agent of each region gets a monitor, unless it is paused or has side effects', async () => {
  await network.start();
  for (const id of ['ops', 'theirs'])
    await put(`channels/${id}`, { id, type: 'webhook', url: `${receiver.url}/${id}` });
  await put('teams/theirs', {
    name: 'Theirs',
    selector: { monitors: ['until'] },
    channels: ['theirs'],
  });
  const settings = {
    interval: '10s',
    timeout: '9s',
    mode: 'rotate',
    confirm: { rounds: 2, after: '3s' },
  };
  for (const id of [...Object.keys(OUTAGES), 'paused', 'posting']) {
    for (const agent of agents) {
      agent.hand.behave(id, () => {
        // As a real one does, it says that it has results before it votes, even while the coordinator still starts.
        if (agent.spool.length > 0) agent.beat().catch(() => undefined);
        return seeFrom(agent)(id, Date.now());
      });
    }
    await network.api.create(id, {
      ...settings,
      name: id,
      ...(id === 'worse' && { mode: 'all', partial: 'incident' }),
      ...(id === 'posting' && { http: { method: 'POST' } }),
    });
  }
  await put('monitors/either', {
    name: 'either',
    type: 'composite',
    members: ['healthy', 'within'],
    downWhen: 'any',
  });
  await put('monitors/pair', { name: 'pair', type: 'composite', members: ['relapse', 'worse'] });
  await passUntil('standing jobs', () => listStanding().length === 27);
  await network.api.create('paused', { ...settings, enabled: false });
  await passUntil('the pause to reach the agents', () => !listStanding().includes('paused'));
  expect(listStanding().toSorted()).toEqual(
    Object.keys(OUTAGES)
      .flatMap((id) => [id, id, id])
      .toSorted(),
  );
});

test('live rounds page first, and recoveries and reports wait for the last spool, also across a restart', async () => {
  [fromMs, startMs] = [Date.now(), Date.now() + 21_000];
  await passUntil('the gap', () => Date.now() >= startMs);
  await network.stop();
  await network.fastForwardUnstored(at(GAP_S) - Date.now());
  for (const agent of agents) {
    agent.repeat({ fromMs: at(4), toMs: at(60) }, seeFrom(agent));
    agent.repeat({ fromMs: at(60), toMs: at(GAP_S) }, seeFrom(agent));
  }
  await network.start();
  toleranceMs += Date.now() - at(GAP_S);
  await passUntil('the page', () => sql.count('incident', "monitor = 'lasting'"));
  await passUntil('the rechecks', () => Date.now() >= at(GAP_S + 15));
  signedEarly = await download('within', at(GAP_S));
  for (const agent of agents.slice(1)) await agent.deliver();
  expect((await askReport('early', at(GAP_S))).text).toContain('are still being counted');
  const stoppedAtMs = Date.now();
  await network.restart();
  toleranceMs += Date.now() - stoppedAtMs;
  await passUntil('the end', () => Date.now() >= at(END_S + 5));
  expect(await sql.count('incident', 'resolved_at is not null')).toBe(0);
  await agents[0]!.deliver();
  await passUntil('the message', () => sql.count('caught_up', 'is_announced'));
  await passUntil(
    'the relapse',
    async () => (await sql.count('incident', "monitor = 'relapse'")) === 2,
  );
  expect(
    network.logs.filter(({ msg }) => msg.includes('late rounds') || msg.includes('disagree')),
  ).toEqual([]);
});

test.each([...Object.entries(OUTAGES), ['either', OUTAGES['within']!] as const])(
  'the report of %s has the true downtime, and its audit agrees',
  async (id, outages) => {
    const { reported } = await audit(await download(id));
    const truthMs = outages.reduce(
      (sum, [from, to]) => sum + (Math.min(to, END_S) - from) * 1_000,
      0,
    );
    expect(Math.abs(reported.downMs - truthMs)).toBeLessThanOrEqual(truthMs && toleranceMs);
    expect(reported.unmeasuredMs).toBeLessThan(toleranceMs);
    const incidents = (await network.api.incidents(id)).data.toReversed();
    expect(incidents.map(({ state }) => state)).toEqual(
      outages.map(([, to]) => (to < Infinity ? 'resolved' : 'open')),
    );
    for (const [i, one] of incidents.entries()) {
      const beganS = id === 'worse' ? PARTIAL_S : outages[i]![0];
      expect(Math.abs(Date.parse(one.beganAt) - at(beganS))).toBeLessThan(2 * INTERVAL_MS);
      if (id === 'either') expect(one.unsigned).toBe('all');
      else await expectVerified(network, one.id);
    }
  },
);

async function readEvidence(incident: string) {
  const known = JSON.parse(await readFile(keys.rootFile, 'utf8')) as RootFile;
  const file = await network.api.evidence(incident);
  return readProof(file, { known, offered: [] }, { verifier: nodeVerifier });
}

test('a partial outage that became a full one in the gap is proven as down from then on', async () => {
  const [incident] = (await network.api.incidents('worse')).data;
  const { beganAt, partialMs } = (await readEvidence(incident!.id)).answer!.outages[0]!;
  const downSinceMs = Date.parse(beganAt) + partialMs;
  expect(Math.abs(downSinceMs - at(40 + 5))).toBeLessThanOrEqual(INTERVAL_MS / 2);
  const { stdout, code } = await tm(
    ['log', 'audit', '--root', keys.rootFile, '--url', network.api.url],
    {
      env: { TM_TOKEN: await network.token() },
    },
  );
  expect(code, stdout).toBe(0);
});

test("a composite links a member's relapse, and not the incident that was held open", async () => {
  const [[pair], [worse], [relapse]] = [
    (await network.api.incidents('pair')).data,
    (await network.api.incidents('worse')).data,
    (await network.api.incidents('relapse')).data,
  ];
  const { memberIncidents } = await network.api.get<IncidentDetail>(`/v1/incidents/${pair!.id}`);
  expect(memberIncidents!.map(({ id }) => id).toSorted()).toEqual(
    [worse!.id, relapse!.id].toSorted(),
  );
  const proof = JSON.stringify(await readEvidence(pair!.id));
  expect(/It rests on [^"]*/.exec(proof)?.[0]).toMatch(/: relapse, worse\.$/);
});

test('a report that was signed before the results came is honest', async () => {
  const { reported, findings } = await audit(signedEarly);
  expect(reported.downMs).toBe(0);
  expect(findings.map(({ code }) => code)).toContain('result.late');
});

test('outages that are over raise no alert, and one message names them as far as a channel may know', async () => {
  const alerted = await sql.rows<{ monitor: string }>(
    "select monitor from incident i join alert_event e on e.key = i.id::text and e.step = 'opened' order by 1",
  );
  expect(alerted.map(({ monitor }) => monitor)).toEqual([
    'both',
    'early',
    'lasting',
    'pair',
    'relapse',
    'relapse',
    'worse',
  ]);
  const read = (id: string) =>
    passUntil(
      'the message',
      () => receiver.of(`/hook/${id}`).find(({ body }) => body['type'] === 'monitoring.gap')?.body,
    );
  expect((await read('ops'))['summary']).toMatch(
    /Agents went on checking: (?:(?:until|within|either) was down [^;]*; ){3}(?:(?:both|worse|lasting|relapse) was down [^;]* until after the gap; ){2}and 4 more/,
  );
  expect(JSON.stringify(await read('theirs'))).not.toMatch(/within|lasting/);
  expect((await read('theirs'))['summary']).toContain('until was down');
  expect((await listSent('ops')).filter(({ type }) => type === 'monitoring.gap')).toHaveLength(1);
  expect(
    await sql.count(
      'alert_monitor',
      "monitor in ('within', 'either') and state ? 'incidentEndedAtMs'",
    ),
  ).toBe(2);
});

test('other times for an alert that is resolved are news, also without any other', async () => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const span = { fromMs: at(0), toMs: at(20), downUntilMs: null };
  const outage = {
    monitor: 'early',
    name: 'early',
    verdict: 'down',
    since: formatTimestamp(span.fromMs),
    until: formatTimestamp(span.toMs),
    isAlerted: true,
    isCorrection: true,
    isPlanned: false,
    isConfirmed: true,
  } as const;
  await insertFinding(database, { ...span, monitor: 'early', outages: [outage] }, Date.now());
  const { body } = await passUntil('the correction', () =>
    receiver
      .of('/hook/ops')
      .filter((one) => one.body['type'] === 'monitoring.gap')
      .at(1),
  );
  expect(body['summary']).toMatch(
    /early was down .* \(20s\), which corrects the times in its alert/,
  );
});

test('a long period waits a day for an agent that is offline', async () => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const uptime = vi.spyOn(process, 'uptime').mockReturnValue(3_600);
  onTestFinished(() => uptime.mockRestore());
  const month = { fromMs: Date.now() - 720 * HOUR_MS, toMs: Date.now() + HOUR_MS };
  const [root, rings] = await Promise.all(
    [keys.rootFile, keys.keyringFile].map(
      async (file) => JSON.parse(await readFile(file, 'utf8')) as never,
    ),
  );
  const ring = trustedRing(rings!, root!);
  const ask = (id: string, hours: number) =>
    requireReturned(database, [id], month, { ring, nowMs: month.toMs + hours * HOUR_MS });
  await expect(ask('healthy', 23)).rejects.toThrow('is offline, and may have results');
  await ask('healthy', 24);
  await ask('posting', 23);
});

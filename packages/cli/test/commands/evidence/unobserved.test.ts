/** A server is off during an outage, and so are its agents. Every surface leaves that time out, and names it. */
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { mediaTypeIn, readProof, slaFigureOf, type verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  formatSpan,
  formatTimestamp,
  outageLength,
  type IncidentResource,
  type RootFile,
  type SloResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort } from '@trustmonitor/testkit/targets';
import { beforeAll, describe, expect, test } from 'vitest';
import { tm } from '../../support/harness.ts';
import { testNetwork, THREE } from '../../../../coordinator/test/support/network.ts';
import { NOT_BUILT, releasedProgram } from '../../../../../test/released/program.ts';

const OFF_MS = 240_000;
/** `recovered` is up when the server is back. The others are still down, and a pause ends `paused`. */
const MONITORS = ['recovered', 'lasting', 'paused'];
const SETTINGS = {
  interval: '10s',
  timeout: '9s',
  confirm: { rounds: 2, after: '3s' },
  slo: { target: 99 },
};

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
const released = releasedProgram();
const failing = new Set<string>();
const times = { from: 0, stopped: 0, to: 0 };

const write = async (method: string, path: string, body: object): Promise<void> => {
  const { status, text } = await network.api.call(method, `/v1/${path}`, { body });
  expect(status, text).toBeLessThan(300);
};
const readIncident = async (id: string): Promise<IncidentResource> =>
  (await network.api.incidents(id)).data[0]!;
const passUntilOpen = (count: number) =>
  network.fastForwardUntil(
    `${count} open incidents`,
    async () => (await network.sql.count('incident', 'resolved_at is null')) === count,
  );
const download = (path: string): Promise<Buffer> =>
  network.fastForwardUntil(path, async () => {
    const headers = { authorization: `Bearer ${await network.token()}` };
    const answer = await fetch(network.api.url + path, { headers });
    const bytes = Buffer.from(await answer.arrayBuffer());
    return answer.ok && bytes;
  });
const period = (toMs = times.to): string =>
  `from=${formatTimestamp(times.from)}&to=${formatTimestamp(toMs)}`;

function verify(file: Uint8Array) {
  const proof = readProof(file, { known: root, offered: [] }, { verifier: nodeVerifier });
  expect(proof.report.checks.filter(({ ok }) => !ok)).toEqual([]);
  return { ...proof, answer: proof.answer! };
}

async function save(name: string, bytes: Uint8Array): Promise<string> {
  const file = join(network.keys.folder, name);
  await writeFile(file, bytes);
  return file;
}

async function audit(...args: string[]) {
  const all = ['log', 'audit', ...args, '--root', network.keys.rootFile, '--url', network.api.url];
  return tm(all, { env: { TM_TOKEN: await network.token() } });
}

beforeAll(async () => {
  await network.start();
  const url = `http://127.0.0.1:${await closedPort()}/ops`;
  await write('PUT', 'channels/ops', { id: 'ops', type: 'webhook', url });
  for (const id of MONITORS) {
    for (const agent of network.agents) agent.behave(id, () => (failing.has(id) ? 'down' : 'up'));
    await network.api.create(id, { ...SETTINGS, name: id });
    const groups = [{ name: 'All', select: { monitors: [id] } }];
    await write('PUT', `status-pages/${id}`, { id, title: id, showBlips: true, groups });
  }
  await network.fastForward(15_000);
  times.from = Date.now();
  for (const id of MONITORS) failing.add(id);
  await passUntilOpen(3);
  times.stopped = Date.now();
  await network.stop();
  failing.delete('recovered');
  await network.fastForwardUnstored(OFF_MS);
  await network.start();
  await passUntilOpen(2);
  await network.fastForward(20_000);
  await network.api.create('paused', { ...SETTINGS, name: 'paused', enabled: false });
  failing.clear();
  await passUntilOpen(0);
  times.to = Date.now();
  await network.fastForward(5_000);
  await network.api.pauseAll();
});

describe.each(MONITORS)('%s', (id) => {
  let incident: IncidentResource;
  let [lengthMs, unobservedMs] = [0, 0];
  beforeAll(async () => {
    incident = await readIncident(id);
    [lengthMs, unobservedMs] = [outageLength(incident, 0), incident.unobservedMs!];
  });

  test('its length and its unobserved time add up to its span', () => {
    // The last verdict stands for two intervals.
    expect(unobservedMs).toBeGreaterThanOrEqual(OFF_MS - 20_000);
    expect(incident.outageMs).toBe(lengthMs);
    const spanMs = Date.parse(incident.endedAt!) - Date.parse(incident.beganAt);
    expect(lengthMs + unobservedMs).toBe(spanMs);
  });

  test('the message, the command line, the SLO and the status page agree', async () => {
    const [sent] = await network.sql.rows<{ one: object }>(
      `select one from outbox, jsonb_array_elements(coalesce(payload -> 'alerts', jsonb_build_array(payload))) as one
        where one ->> 'incident' = $1 and one ->> 'type' = 'incident.resolved'`,
      [incident.id],
    );
    expect(sent?.one).toMatchObject({ outageMs: lengthMs, unobservedMs });
    const env = { TM_TOKEN: await network.token(), TM_URL: network.api.url };
    const { stdout } = await tm(['incidents', 'show', incident.id], { env });
    expect(stdout).toContain(formatSpan(lengthMs));
    expect(stdout).toMatch(new RegExp(`Not observed +${formatSpan(unobservedMs)} more`));
    const draft = await download(`/v1/incidents/${incident.id}/write-up`);
    expect(draft.toString()).toContain(
      `lasted ${formatSpan(lengthMs)} (${formatSpan(unobservedMs)} more not observed)`,
    );
    const slo = await network.api.get<SloResource>(`/v1/slos/monitor:${id}`);
    expect(slo.indicators[0]?.budget.spentMs).toBe(lengthMs);
    const page = await download(`/status/${id}/incidents/${incident.id}.html`);
    expect(page.toString()).toMatch(/, for \D*1 min\D* \(\D*4 min\D* not measured\)/);
  });

  test('its evidence has that length', async () => {
    const { answer } = verify(await download(`/v1/incidents/${incident.id}/evidence`));
    expect(answer.outages[0]!.downMs).toBeCloseTo(lengthMs, -3);
    expect(answer.outages[0]!.unobservedMs).toBe(unobservedMs);
    expect(answer.facts).toContainEqual([
      'Not observed',
      `${formatSpan(unobservedMs)} more, which is not counted`,
    ]);
  });

  test('so have its report and its document, and the audit agrees', async () => {
    const file = await download(`/v1/monitors/${id}/report?${period()}`);
    expect(mediaTypeIn(file)).toBe('application/vnd.trustmonitor.report.v7+json');
    expect(verify(file).answer.uptime?.downMs).toBe(lengthMs);
    const html = (await download(`/v1/reports/preview?monitor=${id}&${period()}`)).toString();
    expect(html).toContain(`<td class="number">${formatSpan(lengthMs)}<`);
    expect(html).toContain(`For ${formatSpan(unobservedMs)} more, the service was not observed`);
    const { stdout, stderr } = await audit('--report', await save(`${id}.json`, file));
    expect(stdout, stderr).toContain('AGREES');
  });
});

test('a least coverage counts the unobserved time for the credit', async () => {
  const { report } = verify(await download(`/v1/monitors/recovered/report?${period()}`));
  const { predicate } = (report as ReturnType<typeof verifyReport>).statement!;
  const terms = { credits: [], minCoveragePpm: 1_000_000 };
  expect(slaFigureOf(terms, predicate).missingMs).toBeGreaterThanOrEqual(OFF_MS - 20_000);
});

test.skipIf(because(NOT_BUILT, released === null))(
  'the previous release reads the evidence, and a report without such time',
  async () => {
    const { id } = await readIncident('recovered');
    const paths = [
      `/v1/incidents/${id}/evidence`,
      `/v1/monitors/recovered/report?${period(times.stopped)}`,
    ];
    for (const path of paths) {
      const file = await save('released.json', await download(path));
      const args = [released!.cli, 'verify', file, '--root', network.keys.rootFile];
      await expect(promisify(execFile)(process.execPath, args)).resolves.toBeDefined();
    }
  },
);

test('the audit of the whole log passes', async () => {
  const { stdout, code } = await audit();
  expect(code, stdout).toBe(0);
});

test.skipIf(because(NOT_BUILT, released === null))(
  "the previous release's audit is asked to update, and finds no forgery",
  async () => {
    const args = ['log', 'audit', '--root', network.keys.rootFile, '--url', network.api.url];
    const env = { TM_TOKEN: await network.token(), HOME: network.keys.folder };
    const audited = promisify(execFile)(process.execPath, [released!.cli, ...args], { env });
    await expect(audited).rejects.toThrow(/too old for the log: update it/);
  },
);

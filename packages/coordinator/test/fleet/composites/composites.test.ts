/** Composites on a real network: their states, pages, status pages, evidence and uptime. */
import { storyOf, verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  type IncidentEvidence,
  type Uptime,
  type PlanResult,
  type RootFile,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import { readFile } from 'node:fs/promises';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { change, describeGaps } from '../../support/gaps.ts';
import { DAILY, heartbeatsOf, pathOf } from '../../support/heartbeats.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { incidentDocument } from '../../../src/publishing/documents/content.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { write, ping } = heartbeatsOf(network);
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

for (const id of ['chat', 'pager'])
  await change(api, 'PUT', `/v1/channels/${id}`, {
    id,
    type: 'webhook',
    url: `${receiver.url}/${id}`,
  });
await change(api, 'PUT', '/v1/routing', {
  notify: ['chat'],
  groupInterval: '0s',
  routes: [{ severity: ['critical'], notify: ['pager'] }],
});

const JOB = { ...DAILY, confirm: { rounds: 1, after: 0 }, recover: { rounds: 1 } };
type State = 'up' | 'down' | 'paused';

/** The members are heartbeats, which change only when they are told to. */
async function set(id: string, state: State, more: object = {}): Promise<void> {
  const monitor = await write(id, {
    ...JOB,
    group: id.split('-')[0],
    enabled: state !== 'paused',
    ...more,
  });
  if (state === 'paused') return;
  await ping(pathOf(monitor) + (state === 'down' ? '/fail' : ''));
  await api.verdict(id, state);
}

const listOpened = (channel: string) =>
  receiver
    .of(`/hook/${channel}`)
    .flatMap(({ body }) => (body['type'] === 'incident.opened' ? String(body['summary']) : []));
const notified = (channel: string, id: string) =>
  until(`${channel} to hear of ${id}`, () => listOpened(channel).some((one) => one.startsWith(id)));
const SITE = {
  id: 'site',
  name: 'site',
  group: 'web',
  type: 'composite',
  members: ['web-1', 'web-2', 'web-3'],
  downWhen: 2,
};

test('the plan says that the members no longer page, which is no gap', async () => {
  for (const id of SITE.members) await set(id, 'up');
  const { body } = await api.call<PlanResult>('POST', '/v1/plan', { body: { monitors: [SITE] } });
  expect(body.pagingNotes).toEqual([
    'The composite site pages for these members, which only warn: web-1, web-2, web-3.',
  ]);
  expect(body.gaps).toBeUndefined();
  expect(await write('site', SITE)).toMatchObject({ spec: SITE, pingUrl: null });
  expect(await describeGaps(api)).toEqual([]);
  expect(await api.get('/v1/monitors?type=composite')).toMatchObject({ data: [{ id: 'site' }] });
  await api.verdict('site', 'up');
  expect(
    await api.call('POST', '/v1/routing/preview', { body: { monitor: 'web-1' } }),
  ).toMatchObject({ body: { recipients: [{ channel: 'chat' }] } });
});

test.each([
  ['other', { members: ['web-1', 'web-9'] }, 'there is no monitor web-9'],
  ['other', { members: ['site'] }, 'site is a composite'],
  ['other', { members: { groups: ['wbe'] } }, 'matches no monitor'],
  ['other', { members: { groups: ['web'] }, downWhen: 4 }, 'it has only 3'],
  ['web-1', { members: ['web-2'] }, 'while it is a member of one'],
])('refuses %s with %j', async (id, rule, why) => {
  const body = { name: id, type: 'composite', ...rule };
  expect((await api.call('PUT', `/v1/monitors/${id}`, { body })).text).toContain(why);
});

test('a member that is named cannot be deleted', async () => {
  expect((await api.call('DELETE', '/v1/monitors/web-1')).text).toContain(
    'web-1 is needed by site',
  );
});

test('losing a spare warns, and customers see one operational row', async () => {
  await set('web-1', 'down');
  await api.verdict('site', 'degraded');
  await notified('chat', 'web-1');
  expect(await api.get('/v1/monitors/site/members')).toMatchObject({ summary: '1 of 3 down' });
  await change(api, 'PUT', '/v1/status-pages/shop', {
    id: 'shop',
    title: 'Shop',
    groups: [{ name: 'Shop', select: { groups: ['web'] } }],
  });
  const { body, text } = await api.call('GET', '/status/shop/api/v2/summary.json');
  expect(body).toMatchObject({ status: { indicator: 'none' }, incidents: [] });
  expect(text).toContain('"site"');
  expect(text).not.toContain('web-1');
});

test("at the threshold one page names the members, and the evidence is the operator's word", async () => {
  const times = {
    from: new Date().toISOString(),
    until: new Date(Date.now() + 3_600_000).toISOString(),
  };
  await change(api, 'POST', '/v1/maintenance', {
    id: 'work',
    selector: { monitors: ['web-2'] },
    reason: 'Work',
    ...times,
  });
  await set('web-2', 'down');
  await notified('pager', 'site');
  await set('web-3', 'down');
  for (const id of ['web-3', 'web-2']) await set(id, 'up');
  const { id } = await api.incidentOf('site', 'resolved');
  expect((await api.monitor('site')).verdict).toBe('degraded');
  expect(listOpened('pager')).toEqual(['site is down: 2 of 3 down: web-1, web-2']);

  const { memberIncidents = [] } = await api.incident(id);
  expect(memberIncidents.map(({ monitor }) => monitor)).toEqual(SITE.members);
  const bundle = await until('its evidence', () => api.evidence(id));
  const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
  const { checks, grade } = verifyBundle(bundle, root, { verifier: nodeVerifier });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(grade?.sentence).toContain("the operator's word: the operator chose the rule");
  expect(grade?.notes.join()).toContain(`${memberIncidents[0]!.id} (web-1)`);
  expect(storyOf(JSON.parse(Buffer.from(bundle).toString()) as IncidentEvidence).headline).toMatch(
    /^composite of web-1, web-2, web-3 \(down when 2 are\) was down .* the operator's rule$/,
  );
  const { title, sections } = incidentDocument(bundle, root, api.url, 'Shop');
  expect(title).toMatch(/^Shop was down for /);
  expect(JSON.stringify(sections)).not.toMatch(/push|must agree/);
});

test('a member gets its page back when the composite becomes unknown, although its warning was acknowledged', async () => {
  const { id } = await api.incidentOf('web-1', 'open');
  await change(api, 'POST', `/v1/incidents/${id}/ack`, {});
  await until('the acknowledgement', () =>
    receiver.of('/hook/chat').some(({ body }) => body['type'] === 'incident.acknowledged'),
  );
  await set('web-3', 'paused');
  await api.verdict('site', 'unknown');
  await network.fastForward(6_000);
  await notified('pager', 'web-1');
});

test('a selector follows edits, stays within its team, and is named when it matches nothing', async () => {
  const labels = { team: 'data' };
  await change(api, 'PUT', '/v1/teams/data', { name: 'Data', selector: { labels }, channels: [] });
  await set('db-1', 'up', { labels });
  await set('db-2', 'down');
  await write('db', { type: 'composite', labels, members: { groups: ['db'] } });
  await api.verdict('db', 'up');
  await set('db-2', 'down', { labels });
  await api.verdict('db', 'degraded');
  await change(api, 'DELETE', '/v1/monitors/db-2');
  await api.verdict('db', 'up');
  const gap = '1 monitor can never be down: its selector matches no monitor (db)';
  expect(await change(api, 'PATCH', '/v1/monitors/db-1', { group: 'old' })).toBe(
    `${gap}. The composite db no longer includes db-1.`,
  );
  await api.verdict('db', 'unknown');
  expect(await describeGaps(api)).toContain(gap);
  await api.pauseAll();
});

test('a listed member that has moved to another team counts, but is not named', async () => {
  const [labels, members] = [{ team: 'data' }, ['queue-1', 'queue-2']];
  await change(api, 'PUT', '/v1/teams/ops', {
    name: 'Ops',
    selector: { labels: { team: 'ops' } },
    channels: [],
  });
  for (const id of members) await set(id, 'up', { labels });
  await write('queues', { type: 'composite', labels, members });
  await set('queue-1', 'down', { labels });
  await set('queue-2', 'down', { labels: { team: 'ops' }, name: 'Secret' });
  await notified('pager', 'queues');
  expect(listOpened('pager')).toContain('queues is down: 2 of 2 down: queue-1');
  const countNaming = (text: string) =>
    sql.count('result', `leaf like '%"queues"%' and leaf like '%${text}%'`);
  expect(await countNaming((await api.incidentOf('queue-1', 'open')).id)).toBeGreaterThan(0);
  expect(await countNaming((await api.incidentOf('queue-2', 'open')).id)).toBe(0);
  expect(await countNaming('Secret')).toBe(0);
  await api.pauseAll();
});

test('a paused composite hides its members, except for the incidents that a page had published', async () => {
  const groups = [{ name: 'Mail', select: { groups: ['mx'] } }];
  const publish = (id: string) =>
    change(api, 'PUT', `/v1/status-pages/${id}`, { id, title: id, groups });
  const read = async (id: string) =>
    (await api.call('GET', `/status/${id}/api/v2/summary.json`)).text;
  await publish('earlier');
  await set('mx-1', 'down');
  await write('mail', {
    type: 'composite',
    group: 'mx',
    members: { groups: ['mx'] },
    enabled: false,
  });
  await network.fastForward(3_000);
  await set('mx-2', 'down');
  await publish('later');
  expect(await read('earlier')).toContain('mx-1');
  expect(await read('earlier')).not.toContain('mx-2');
  expect(await read('later')).not.toContain('mx-');
  await api.pauseAll();
});

/** The plain count. An open outage lasts while it is unknown, as any monitor's does. */
class Model {
  verdict = 'up';
  isDown = false;
  /** It changes at some moment of each step, so its downtime is known between these. */
  leastMs = 0;
  mostMs = 0;

  step(states: readonly State[], threshold: number): void {
    const down = states.filter((state) => state === 'down').length;
    const notUp = states.filter((state) => state !== 'up').length;
    if (notUp < threshold) this.verdict = notUp === 0 ? 'up' : 'degraded';
    else this.verdict = down >= threshold ? 'down' : 'unknown';
    if (this.verdict !== 'unknown') this.isDown = this.verdict === 'down';
  }
}

async function follow(
  group: string,
  history: readonly (readonly [number, State])[],
): Promise<void> {
  const states: State[] = ['up', 'up', 'up'];
  for (const i of states.keys()) await set(`${group}-${i}`, 'up');
  const all = ['any', '50%', 'all'].map((downWhen, i) => ({
    id: `${group}-of-${i + 1}`,
    downWhen,
    threshold: i + 1,
    model: new Model(),
  }));
  for (const { id, downWhen } of all)
    await write(id, { type: 'composite', members: { groups: [group] }, downWhen });
  for (const { id } of all) await api.verdict(id, 'up');
  let fromMs = Date.now();
  for (const [i, wanted] of [...history, ...states.entries()]) {
    // A job resumes in the state of its last ping, so each pause is of one that is up.
    const state = states[i] === 'up' ? wanted : 'up';
    const wasDown = all.map(({ model }) => model.isDown);
    states[i] = state;
    await set(`${group}-${i}`, state);
    for (const { id, threshold, model } of all) {
      model.step(states, threshold);
      await expect
        .poll(async () => [id, (await api.monitor(id)).verdict])
        .toEqual([id, model.verdict]);
    }
    const settledMs = Date.now();
    await network.fastForward(3_000);
    const toMs = Date.now();
    const earlyMs = SLACK_MS + (settledMs - fromMs);
    for (const [n, { model }] of all.entries()) {
      if (model.isDown) model.leastMs += toMs - (wasDown[n] ? fromMs : settledMs);
      if (model.isDown || wasDown[n]) model.mostMs += (model.isDown ? toMs : settledMs) - fromMs;
      if (model.isDown && !wasDown[n]) model.mostMs += earlyMs;
      if (!model.isDown && wasDown[n]) model.leastMs -= earlyMs;
    }
    fromMs = toMs;
  }
  for (const { id, model } of all) {
    const { quorum } = await api.get<Uptime>(`/v1/monitors/${id}/uptime?window=24h`);
    const { timeMs, uptime } = quorum!;
    const [downMs, measuredMs] = [timeMs.down, timeMs.down + timeMs.degraded + timeMs.up];
    expect(downMs, id).toBeGreaterThanOrEqual(model.leastMs);
    expect(downMs, id).toBeLessThanOrEqual(model.mostMs);
    expect(uptime).toBeCloseTo(1 - downMs / measuredMs, 3);
  }
  await api.pauseAll();
}

/** Each transition counts from the opening of its round, which may be before the step: more so if steps are slow. */
const SLACK_MS = 1_000;

test('state and uptime are those of a plain count, over random histories of the members', async () => {
  const step = fc.tuple(fc.nat(2), fc.constantFrom<State>('down', 'down', 'down', 'paused'));
  let runs = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 10 }), (history) =>
      follow(`run${runs++}`, history),
    ),
    { numRuns: isLongRun ? 10 : 1, endOnFailure: true },
  );
  expect(await sql.count('incident', "monitor like 'run%-of-%'")).toBeGreaterThan(0);
});

test('a spare does not page because verdicts expired while no coordinator ran, unless they stay expired', async () => {
  const hourly = { interval: '1h' };
  for (const id of ['dns-1', 'dns-2']) await set(id, 'up', hourly);
  await write('names', { type: 'composite', members: ['dns-1', 'dns-2'] });
  await api.verdict('names', 'up');
  await set('dns-1', 'down', hourly);
  await api.verdict('names', 'degraded');
  await notified('chat', 'dns-1');
  const expire = () =>
    sql.rows(
      "update monitor_state set stands_until = last_round_at where monitor in ('names', 'dns-2')",
    );
  await network.stop();
  await expire();
  await network.start();
  await network.fastForward(6_000);
  expect(listOpened('pager').join()).not.toContain('dns-1');
  await network.fastForwardUntil('its page', async () => {
    await expire();
    return listOpened('pager').join().includes('dns-1');
  });
});

// @module-tag scenario
/** Whom the alerts of sources page: by urgency, by team, and when they reach nobody. */
import type { PlanResult } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { addSource, callOk, firing, resolved, trigger } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const got = (id: string, text: string) =>
  receiver.of(`/hook/${id}`).filter(({ body }) => JSON.stringify(body).includes(text));
const first = (id: string, text: string) => until(`${id} to get ${text}`, () => got(id, text)[0]);
const routing = (tree: object) =>
  callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s', ...tree });

test('a new pagerduty source pages for every severity; on a stored one, what reaches nobody is reported', async () => {
  const pager = {
    id: 'pager',
    type: 'pagerduty',
    routingKey: 'a'.repeat(32),
    apiUrl: `${receiver.url}/pager`,
  };
  await callOk(api, 'PUT', '/v1/channels/pager', pager);
  await routing({ notify: ['pager'] });
  const moved = await addSource(api, 'moved', { type: 'pagerduty' });
  const old = await addSource(api, 'old', { type: 'pagerduty' });
  await sql.rows(`update source set definition = definition - 'urgency' where id = 'old'`);
  const sources = ['moved', 'old'].map((id) => ({ id, type: 'pagerduty' }));
  const { resources } = await callOk<PlanResult>(api, 'POST', '/v1/apply', {
    monitors: [],
    sources,
  });
  expect(resources?.map(({ action }) => action)).toEqual(['unchanged', 'unchanged']);
  await addSource(api, 'old', { type: 'pagerduty' });

  for (const name of ['First lost', 'Second lost']) {
    await old.post(trigger(old, name, { severity: 'warning' }));
  }
  await moved.post(trigger(moved, 'Watchdog', { severity: 'info' }));
  await moved.post(trigger(moved, 'Shop is down', { severity: 'warning' }));
  await first('pager/v2/enqueue', 'Shop is down');
  await first('pager/v2/enqueue', 'An alert of source old reached nobody');
  expect(await old.show()).toMatchObject({
    openAlerts: 3,
    unreachedAlerts: 2,
    lastProblem: { detail: 'An alert of severity warning reached nobody: First lost' },
  });
  expect(await moved.show()).toMatchObject({ urgency: 'high', unreachedAlerts: 0 });
  expect([
    ...got('pager/v2/enqueue', 'Second lost'),
    ...got('pager/v2/enqueue', 'Watchdog'),
  ]).toEqual([]);
});

test("our own alert is ignored when it comes back, and another installation's pages", async () => {
  await callOk(api, 'PUT', '/v1/channels/am', {
    id: 'am',
    type: 'alertmanager',
    url: `${receiver.url}/am`,
  });
  await routing({ notify: ['am'] });
  const [source, back] = [await addSource(api, 'origin'), await addSource(api, 'back')];
  await source.send(firing('DiskFull'));
  const { body } = await first('am/api/v2/alerts', 'DiskFull');
  const [sent] = body as unknown as { labels: object }[];
  await back.send({ ...sent, status: 'firing' });
  expect(await back.show()).toMatchObject({ openAlerts: 0, lastFiredAt: null });

  const foreign = { ...sent, status: 'firing', labels: { ...sent?.labels, incident: 'theirs' } };
  await back.send(foreign);
  expect(await back.listOpen()).toHaveLength(1);
  const yesterday = new Date(Date.now() - 86_400_000).toISOString();
  await back.send(resolved({ ...foreign, startsAt: yesterday, endsAt: yesterday }));
  expect(await back.listOpen()).toEqual([]);
});

test("a team's source chooses only that team's escalations, and a shared source any", async () => {
  const routes = [];
  for (const team of ['pay', 'search']) {
    await callOk(api, 'PUT', `/v1/teams/${team}`, { selector: { labels: { team } }, channels: [] });
    const person = `${team}@example.com`;
    await joined(api, person, { role: 'editor', team });
    const personalChannels = [{ id: team, person, by: 'channel', channel: hook(team) }];
    await callOk(api, 'POST', '/v1/apply', { monitors: [], personalChannels });
    const notify = [`person:${person}`];
    routes.unshift({ name: team, match: { labels: { escalation: team } }, notify });
    routes.push({ match: { labels: { team } }, notify });
  }
  await routing({ routes });
  const own = await addSource(api, 'own', { labels: { team: 'pay' } });
  await own.send(firing('Stray', { escalation: 'search' }));
  await first('pay', 'escalation=search was ignored');
  await (await addSource(api, 'shared')).send(firing('Chosen', { escalation: 'search' }));
  await first('search', 'Chosen');
  expect([...got('search', 'Stray'), ...got('search', 'withheld')]).toEqual([]);
});

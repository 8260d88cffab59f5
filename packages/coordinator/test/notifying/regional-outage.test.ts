/** Regional outages in a real coordinator with five regions: late votes, a geo-block, and what each surface says. */
import type { Job, Uptime, WarningResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { emptyObservation } from '../../../probes/src/observation.ts';
import { quick, type List } from '../support/api-client.ts';
import { testNetwork } from '../support/network.ts';

const network = await testNetwork(
  ['af', 'ap', 'eu', 'sa', 'us'].map((region) => ({ agent: `${region}-1`, region, group: region })),
);
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => api.pauseAll());

const AT_ONCE = { interval: '1h', timeout: '30s', confirm: { rounds: 1, after: '0s' } };

const listWarnings = async (id: string) =>
  (await api.get<List<WarningResource>>(`/v1/warnings?monitor=${id}&state=open`)).data.filter(
    ({ kind }) => kind === 'region',
  );

async function publish(id: string, regionNames = {}): Promise<string> {
  const body = {
    id,
    title: id,
    regionNames,
    groups: [{ name: 'All', select: { monitors: [id] } }],
  };
  expect((await api.call('PUT', `/v1/status-pages/${id}`, { body })).status).toBe(200);
  return (await api.call('GET', `/status/${id}/`)).text;
}

/** Closes the first round without `ap`, and returns a function that casts its failing vote. */
async function failWithoutFar(id: string, settings: object, failing = ['sa']) {
  const jobs: Job[] = [];
  network.behave(id, (job) => {
    if (job.region !== 'ap') return failing.includes(job.region) ? 'down' : 'up';
    jobs.push(job);
    return null;
  });
  await api.create(id, { ...AT_ONCE, ...settings });
  await until('its alert', () => sql.count('alert_event', "message #>> '{monitor,id}' = $1", [id]));
  return () => network.agent('ap-1').answer(jobs[0]!, 'down');
}

test('a late vote completes the warning, the monitor, the metrics and the status page', async () => {
  (await failWithoutFar('shop', {}))();
  await until('both regions', async () => (await listWarnings('shop'))[0]?.regions.length === 2);
  const [warning] = await listWarnings('shop');
  expect(warning?.summary).toBe('shop fails from ap and sa');
  expect(warning?.reason).toMatch(/^ap: .+; sa: .+/);
  expect((await api.monitor('shop')).regionStates).toMatchObject([
    { region: 'ap', state: 'down' },
    { region: 'sa', state: 'down' },
  ]);
  await until('its uptime', async () =>
    /region_uptime_ratio\{monitor="shop",region="ap",window="1d"\} 0\n/.test(
      (await api.call('GET', '/metrics')).text,
    ),
  );
  expect(await publish('shop', { ap: 'Asia <&>', sa: 'Brazil' })).toMatch(
    /Affects: \W?Asia &[^<]+Brazil/,
  );
  expect(await publish('shop', { sa: 'Brazil' })).not.toContain('Brazil');
});

test.each([
  [
    'partial',
    ['sa'],
    [
      'opened: partial is partial: 1 of 5 regions agree',
      'updated: partial is partial: 2 of 5 regions agree',
    ],
  ],
  ['down', ['af', 'eu', 'sa', 'us'], ['opened: down is down: 5 of 5 regions agree']],
])('a late vote completes an incident that is %s', async (id, failing, messages) => {
  (await failWithoutFar(id, { partial: 'incident' }, failing))();
  await until('all its regions', () =>
    sql.count('incident', "monitor = $1 and summary -> 'regionsDown' ?& $2", [
      id,
      [...failing, 'ap'],
    ]),
  );
  const rows = await sql.rows<{ line: string }>(
    "select step || ': ' || (message ->> 'summary') as line from alert_event where message #>> '{monitor,id}' = $1 order by id",
    [id],
  );
  expect(rows.map(({ line }) => line)).toEqual(messages);
});

test('a region whose vote is lost reaches the message without waiting for the interval', async () => {
  await failWithoutFar('lost', { partial: 'incident' });
  network.behave('lost', ({ region }) => (['ap', 'sa'].includes(region) ? 'down' : 'up'));
  await until('both regions', () =>
    sql.count('alert_event', "message ->> 'summary' = 'lost is partial: 2 of 5 regions agree'"),
  );
});

test('a geo-block is no public outage, and its owner is offered to leave the region out', async () => {
  const response = { ...emptyObservation(), status: 403 };
  const failure = { class: 'client_error', attribution: 'target', detail: '403' } as const;
  network.behave('geo', (job, agent) =>
    job.region === 'ap' ? [agent.resultOf(job, { outcome: 'down', failure, response })] : 'up',
  );
  await api.create('geo', { ...AT_ONCE, partial: 'incident' });
  const warning = await until('the offer', async () => (await listWarnings('geo'))[0]);
  expect(warning.advice).toContain("regions: ['*', '!ap']");
  expect(await api.monitor('geo')).toMatchObject({
    verdict: 'up',
    openIncident: null,
    regionStates: [{ region: 'ap', state: 'refused' }],
  });
  expect(await publish('geo')).toContain('All systems operational');
  expect((await api.get<Uptime>('/v1/monitors/geo/uptime?window=1h')).quorum?.timeMs.partial).toBe(
    0,
  );

  await api.create('geo', { ...AT_ONCE, regions: ['*', '!ap'] });
  await until('its end', async () => (await listWarnings('geo')).length === 0);
  expect(await api.monitor('geo')).not.toHaveProperty('regionStates');
});

test.each([
  [{ regions: ['ue'] }, 'names ue, which runs none of its checks'],
  [{ regions: ['eu'], partial: 'bad' }, 'counts the failures of all regions'],
  [{ regions: ['eu'], latency: { threshold: '1s', target: 99 } }, 'is measured over all regions'],
])('an SLO with %j is refused', async (level, words) => {
  const slo = { target: 99, ...level };
  expect(
    (await api.call('PUT', '/v1/monitors/bad', { body: quick('bad', { slo }) })).text,
  ).toContain(words);
  expect(
    (await api.call('PUT', '/v1/slos/bad', { body: { name: 'Bad', selector: {}, ...slo } })).text,
  ).toContain(words);
});

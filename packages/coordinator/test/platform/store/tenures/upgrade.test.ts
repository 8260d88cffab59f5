/** What an earlier release wrote gets its tenures and audiences at the start, and no client gets more than it had. */
import { formatTimestamp, type NamedSlaResource, type StatusPage } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { forgetClients } from '../../../support/forget-clients.ts';
import { failAt } from '../../../support/fail-at.ts';
import { THREE, testNetwork } from '../../../support/network.ts';
import { runOutage, visitorOf } from '../../../support/visitor.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { sql } = network;
const write = (method: string, path: string, body?: object) =>
  visitorOf(network).write(method, path, body);
const move = (id: string, group: string) =>
  write('POST', '/v1/bulk', { action: 'move', ids: [id], group });

let version = 0;
/** Writing a page renders it again. */
async function readTexts(id: string): Promise<string[]> {
  const page = await network.api.get<StatusPage>(`/v1/status-pages/${id}`);
  await write('PUT', `/v1/status-pages/${id}`, {
    ...page,
    homepage: `https://example.org/${(version += 1)}`,
  });
  const { text } = await network.api.call('GET', `/status/${id}/api/v2/incidents.json`);
  return [...new Set(text.match(/(?<=Text: )[\w ]+/g))].toSorted();
}

const addPage = (id: string, groups: string[]) =>
  write('POST', '/v1/status-pages', {
    id,
    title: id,
    showBlips: true,
    groups: [{ name: 'All', select: { groups } }],
  });

const post = (incident: string, text: string) =>
  write('POST', '/v1/status-updates', { incident, text: `Text: ${text}.` });

test('an upgrade keeps every audience, which later edits cannot widen', async () => {
  const from = formatTimestamp(Date.now());
  const sites = {
    bread: 'Bakery',
    gifts: 'Bakery',
    old: 'Bakery',
    cars: 'Garage',
    host: null,
    blog: 'Web',
  };
  for (const [id, group] of Object.entries(sites))
    await network.watch(id, { alerts: [], ...(group && { group }) });
  await addPage('company', ['Web', 'Front']);
  for (const id of ['bakery', 'garage']) {
    const group = id === 'bakery' ? 'Bakery' : 'Garage';
    await addPage(id, [group]);
    await write('POST', '/v1/slas', { id, name: id, selector: { groups: [group] } });
  }
  const shared = ['bread', 'cars', 'host'];
  await network.trigger(shared, failAt('192.0.2.7'));
  await until('one group', async () => (await sql.count('incident_group_member', 'true')) === 3);
  for (const id of shared) await post((await network.api.incidentOf(id, 'open')).id, id);
  await network.trigger(shared, 'up');
  for (const id of ['gifts', 'blog']) await post(await runOutage(network, id), id);
  await readTexts('bakery');
  await move('gifts', 'Garage');
  await move('blog', 'Front');
  await write('DELETE', '/v1/monitors/old');

  // Release 0.10.0 leaves none of this, and notes only the move that a client loses by.
  await network.stop();
  const [{ losers }] = await sql.rows(
    "select clients as losers from tenure where monitor = 'gifts' and ended_at is not null",
  );
  await sql.rows('truncate tenure, monitor_group');
  await forgetClients(network);
  await sql.rows('update incident_note set audience = null');
  await sql.rows(
    "insert into monitor_move (monitor, revision, clients, losers) select id, revision, $1, $1 from monitor where id = 'gifts'",
    [losers],
  );
  await sql.rows("delete from conversion where name = 'tenures'");
  await network.start();

  expect(await readTexts('garage')).toEqual(['cars', 'host']);
  expect(await readTexts('company')).toEqual(['blog']);
  await write('DELETE', '/v1/monitors/cars');
  for (const part of ['slas', 'status-pages']) await write('DELETE', `/v1/${part}/garage`);
  expect(await readTexts('bakery')).toEqual(['bread', 'gifts', 'host']);
  const { monitors } = await network.api.get<NamedSlaResource>('/v1/slas/bakery');
  expect(monitors).toEqual(['bread', 'gifts', 'old']);
  const query = new URLSearchParams({ group: 'Bakery', from, to: formatTimestamp(Date.now()) });
  await network.fastForward(4_000);
  const { data } = await network.api.get<{ data: { monitor: string }[] }>(
    `/v1/reports?${query.toString()}`,
  );
  expect(data.map(({ monitor }) => monitor)).toEqual(monitors);

  const stored = await sql.rows('select * from tenure order by monitor, revision');
  await sql.rows("delete from conversion where name = 'tenures'");
  await network.restart();
  expect(await sql.rows('select * from tenure order by monitor, revision')).toEqual(stored);
});

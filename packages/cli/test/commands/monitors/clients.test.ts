/** `clients remove` against a real coordinator. */
import { formatTimestamp, type ClientRemoval, type ReportList } from '@trustmonitor/protocol';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { THREE, testNetwork } from '../../../../coordinator/test/support/network.ts';
import { startSmtp } from '../../../../coordinator/test/support/smtp.ts';
import { runOutage, visitorOf } from '../../../../coordinator/test/support/visitor.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);
const [smtp, folder] = [await startSmtp(), await mkdtemp(join(tmpdir(), 'tm-clients-'))];
afterAll(() => Promise.all([smtp.close(), rm(folder, { recursive: true })]));
await write('POST', '/v1/channels', smtp.channel);
const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
const remove = (...args: string[]) => tm(['clients', 'remove', ...args], { env });
const listIds = async (path: string) =>
  (await api.get<{ data: { id: string }[] }>(`/v1/${path}`)).data.map(({ id }) => id);
const addPage = (id: string, groups: string[]) =>
  write('POST', '/v1/status-pages', {
    id,
    title: id,
    showBlips: true,
    groups: [{ name: 'All', select: { groups } }],
    updates: { channel: 'mail' },
  });

/** Returns the addresses of its shared links. */
async function addClient(id: string): Promise<string[]> {
  const [from, selector] = [formatTimestamp(Date.now()), { groups: [id] }];
  await network.watch(`${id}-site`, { group: id, alerts: [] });
  await addPage(id, [id]);
  const subscribers = [{ email: `fan@${id}.example` }];
  await write('POST', `/v1/status-pages/${id}/subscribers`, { subscribers, confirmed: true });
  const email = { channel: 'mail', to: [`boss@${id}.example`] };
  await write('POST', '/v1/slas', {
    id,
    name: id,
    selector,
    email,
    credits: [{ below: 99.9, credit: 10 }],
  });
  const incident = await runOutage(network, `${id}-site`);
  await write('POST', '/v1/status-updates', { incident, text: `Sorry, ${id}.` });
  await write('POST', '/v1/channels', { ...smtp.channel, id, only: selector });
  await write('PUT', `/v1/incidents/${incident}/proof-link`);
  const to = formatTimestamp(Date.now());
  await network.fastForward(4_000);
  const link = await write<{ id: string }>('POST', '/v1/report-links', { group: id, from, to });
  return [`/proof/${incident}/about`, `/report/${link.id}/root.json`, `/status/${id}/`];
}

const visitAll = (paths: readonly string[]) =>
  Promise.all(paths.map(async (path) => (await api.call('GET', path)).status));

test('it ends what is the client’s own, sends the last report, and leaves nothing to inherit', async () => {
  const [ofBakery, ofGarage] = [await addClient('bakery'), await addClient('garage')];
  await addPage('both', ['bakery', 'garage']);
  expect((await remove('garage', '--dry-run')).stdout.split('\n')).toEqual([
    'This goes:',
    '  The SLA garage, with its monthly report to boss@garage.example',
    '  The status page garage, with its 1 subscriber',
    '  The limited channel garage',
    '  1 shared link to a report',
    '  1 shared link to evidence',
    'This stays:',
    expect.stringMatching(/^ {2}The monitor .*garage-site, without a group$/),
    "  The status page both, which is not this client's alone",
    '  Its incidents, signed reports and evidence, which no later client gets',
    '',
  ]);
  expect((await remove('garage', '--save-report', join(folder, 'none'))).stderr).toContain(
    'is not a folder',
  );
  expect(await visitAll(ofGarage)).toEqual([200, 200, 200]);

  const { stdout, stderr } = await remove(
    'garage',
    '--email-report',
    '--save-report',
    folder,
    '--json',
  );
  expect(stderr).toContain('to boss@garage.example.');
  expect(await visitAll([...ofBakery, ...ofGarage])).toEqual([200, 200, 200, 404, 404, 404]);
  expect(await Promise.all(['status-pages', 'slas', 'channels', 'monitors'].map(listIds))).toEqual([
    ['bakery', 'both'],
    ['bakery'],
    ['bakery', 'mail'],
    ['bakery-site', 'garage-site'],
  ]);
  expect(await sql.rows('select page from status_page_subscriber')).toEqual([{ page: 'bakery' }]);
  const { month, ...period } = (JSON.parse(stdout) as ClientRemoval).lastReports.at(-1)!;
  expect(await readdir(folder)).toContain(`uptime-garage-${month}.pdf`);
  const query = new URLSearchParams({ group: 'garage', ...period }).toString();
  expect((await api.get<ReportList>(`/v1/reports?${query}`)).data).toMatchObject([
    { monitor: 'garage-site', incidents: 1, creditPpm: 100_000, signedAt: expect.any(String) },
  ]);

  await write('POST', '/v1/bulk', { action: 'move', ids: ['garage-site'], group: 'garage' });
  await addPage('garage', ['garage']);
  expect(await api.get('/status/garage/api/v2/incidents.json')).toMatchObject({ incidents: [] });
});

test('it refuses a group that does not exist, and what a file owns unless asked', async () => {
  expect((await remove('nobody')).stderr).toContain('there is no group nobody');
  const monitors = [
    { id: 'filed', name: 'filed', group: 'Filed', url: 'https://filed.example', alerts: [] },
  ];
  await write('POST', '/v1/apply', { owner: 'sites', monitors });
  for (const flag of ['--delete-monitors', '--dry-run']) {
    const { stderr } = await remove('Filed', flag);
    expect(stderr).toMatch(/the monitor filed is in the file of sites[^]*add --include-owned/);
    expect(stderr).not.toContain('<group>');
  }
  const body = { group: 'Filed', deleteMonitors: true };
  expect((await api.call('POST', '/v1/client-removals', { body })).text).toContain('monitor.owned');
  await remove('Filed', '--delete-monitors', '--include-owned');
  expect(await listIds('monitors')).not.toContain('filed');
});

const say = async (line: string) => (await tm(line.split(' '), { env })).stderr;

test('`add` and `edit` say what a client’s page publishes, and what it leaves out', async () => {
  for (const id of ['mill', 'forge']) {
    await say(`clients add ${id} --group ${id}`);
    await network.watch(`${id}-site`, { group: id, alerts: [] });
  }
  const page = 'title=Mill client=mill listed=false groups.0.name=All groups.0.select.monitors';
  const picked = await say(`status-pages add picked ${page}=mill-site,forge-site`);
  expect(picked).toContain('Goes public on the status page picked: mill-site.');
  expect(picked).toContain(
    'The status page picked belongs to the client mill, so it leaves out forge-site.',
  );
  expect(await say(`status-pages add mill ${page}=*`)).not.toContain('leaves out');
  expect(await say('monitors add https://mill.example id=shop group=mill --dry-run')).toContain(
    'Goes public on the status page mill: shop.',
  );
  for (const none of ['client=', 'client=null'])
    expect(await say(`status-pages edit picked ${none} --dry-run`)).toContain(
      'Goes public on the status page picked: forge-site.',
    );
  expect(await say('channels edit bakery client=mill --dry-run')).toContain(
    'The channel bakery belongs to the client mill, so it leaves out bakery-site.',
  );
  expect(await say('clients delete mill')).toContain('still has the status page mill');
  expect(await say('export --all')).toContain('the linkKey of an unlisted page');
});

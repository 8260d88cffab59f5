/** What stays with a client when a monitor moves, and what signed files keep from other clients. */
import { parseMaintenance, payloadOf, verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  PAYLOAD_TYPES,
  formatTimestamp,
  type ReportFile,
  type RootFile,
} from '@trustmonitor/protocol';
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { runAgency } from '../../../support/agency.ts';
import { THREE, testNetwork } from '../../../support/network.ts';
import { readEvidence } from '../../../support/read-published.ts';

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
await network.start();
const { api, sql } = network;
const {
  write,
  now,
  writePage,
  readFeed,
  addClient,
  watch,
  edit,
  rename,
  explainOutage,
  settled,
  share,
} = runAgency(network);

test('updates stay behind when a label moves a monitor, also once their page is gone', async () => {
  await watch('kiosk', { labels: { client: 'ash' } });
  for (const client of ['ash', 'birch']) await addClient(client, { labels: { client } });
  const incident = await explainOutage('kiosk', 'For ash.');
  expect(await readFeed('ash')).toContain('For ash.');
  await edit('kiosk', { labels: { client: 'birch' } });
  await write('POST', '/v1/status-updates', { incident, text: 'Afterwards, for ash.' });
  await explainOutage('kiosk', 'For birch.');
  expect((await readFeed('ash')).match(/for \w+\./gi)).toEqual(
    expect.arrayContaining(['For ash.', 'for ash.']),
  );
  expect(await readFeed('ash')).not.toContain('birch');
  await write('DELETE', '/v1/slas/ash');
  await write('DELETE', '/v1/status-pages/ash');
  expect(await readFeed('birch')).toContain('For birch.');
  expect(await readFeed('birch')).not.toMatch(/\bash\b/);
});

test('a group loses nothing when it is renamed, at once or monitor by monitor', async () => {
  const from = now();
  for (const id of ['cedar-1', 'cedar-2']) await watch(id, { group: 'cedar' });
  await addClient('cedar');
  await explainOutage('cedar-1', 'Under the first name.');
  await rename(['cedar-1', 'cedar-2'], 'cypress');
  for (const id of ['cedar-1', 'cedar-2']) await edit(id, { group: 'conifer' });
  const selector = { groups: ['conifer'] };
  await writePage('cedar', selector);
  await write('PUT', '/v1/slas/cedar', { id: 'cedar', name: 'cedar', selector });
  await write('DELETE', '/v1/status-pages/cedar');
  await writePage('conifer', selector);
  expect(await readFeed('conifer')).toContain('Under the first name.');
  const read = await share({ group: 'conifer', from, to: now() });
  expect(await read()).toContain('Under the first name.');
});

test('a page that lists a monitor keeps its updates from the next client, who is set up later', async () => {
  for (const id of ['elm-1', 'elm-2']) await watch(id, { group: 'elm' });
  await writePage('elm', { monitors: ['elm-1', 'elm-2'] });
  await explainOutage('elm-1', 'For the first owner.');
  await edit('elm-1', { group: 'fir' });
  await writePage('elm', { monitors: ['elm-2'] });
  await writePage('fir', { monitors: ['elm-1'] });
  expect(await readFeed('fir')).not.toContain('For the first owner.');
});

test('the reports of both clients after a move, and after it is undone', async () => {
  const from = now();
  for (const id of ['stall', 'quiet', 'stays'])
    await watch(id, { group: 'hazel', name: `${id} of hazel` });
  await watch('ivy-site', { group: 'ivy' });
  for (const client of ['hazel', 'ivy']) await addClient(client);
  await explainOutage('stall', 'Sorry, hazel.');
  await network.fastForward(1_000);
  const period = { from, to: now() };
  const readFormer = await share({ group: 'hazel', ...period });
  for (const id of ['stall', 'quiet']) await edit(id, { group: 'ivy', name: `${id} of ivy` });

  expect(await readFormer()).toContain('Sorry, hazel.');
  expect(await readFormer()).not.toMatch(/\bivy\b/);
  await network.fastForward(1_000);
  const readNext = await share({ group: 'ivy', from, to: now() });
  const next = await readNext();
  expect(next).toMatch(/quiet of ivy and stall of ivy are covered from/);
  expect(next + readEvidence(await readNext('/files/stall'))).not.toContain('hazel');

  await edit('stall', { group: 'hazel', name: 'stall of hazel' });
  await network.fastForward(1_000);
  const readAgain = await share({ group: 'hazel', from, to: now() });
  const again = await readAgain();
  expect(again).toContain('Sorry, hazel.');
  expect(again).toContain('stall of hazel are covered until');
  const files = again.match(/(?<=href="[\w-]+)\/files\/stall[^"]*/g) ?? [];
  expect(new Set(await Promise.all(files.map((path) => readAgain(path)))).size).toBe(2);
});

test('an outage that lasts through a move is in the report of the first client, and begins at the move for the next', async () => {
  const from = now();
  for (const group of ['pine', 'quince']) {
    await watch(`${group}-site`, { group });
    await addClient(group);
  }
  await watch('booth', { group: 'pine' });
  await network.trigger('booth', 'down');
  const { id: incident } = await api.incidentOf('booth', 'open');
  await write('POST', '/v1/status-updates', { incident, text: 'Sorry, pine.' });
  await network.fastForward(2_000);
  const movedAt = now();
  await edit('booth', { group: 'quince' });
  await network.fastForward(1_000);
  await network.trigger('booth', 'up');
  const { incidents } = JSON.parse(await readFeed('quince')) as { incidents: object[] };
  expect(incidents).toHaveLength(1);
  expect(
    JSON.stringify(incidents)
      .match(/\d{4}-[\d-]+T[\d:.]+Z/g)
      ?.filter((at) => at < movedAt),
  ).toEqual([]);
  await network.fastForward(1_000);
  await explainOutage('booth', 'Sorry, quince.');
  await network.fastForward(1_000);
  const period = { from, to: now() };
  expect(await (await share({ group: 'pine', ...period }))()).toContain('Sorry, pine.');
  const readNext = await share({ group: 'quince', ...period });
  const next = await readNext();
  expect(next).toContain('Sorry, quince.');
  expect(next).toMatch(/booth is covered from [^.]+\. The time from [^.]+ is left out/);
  const evidence = readEvidence(await readNext('/files/booth'));
  expect(next + evidence).not.toContain('pine');
  expect(evidence).not.toContain(incident);
});

test('a file renames a group, and a company that regroups its monitors keeps the history of its page', async () => {
  const from = now();
  const apply = (groups: readonly string[]) =>
    write('POST', '/v1/apply', {
      owner: 'rowan',
      monitors: groups.map((group, i) => ({
        id: `rowan-${i}`,
        name: `rowan-${i}`,
        group,
        url: 'https://rowan.example',
        interval: '1h',
        alerts: [],
      })),
      statusPages: [
        {
          id: 'rowan',
          title: 'Rowan',
          showBlips: true,
          groups: [{ name: 'All', select: { groups: [...new Set(groups)] } }],
        },
      ],
    });
  for (const id of ['rowan-0', 'rowan-1']) network.voteAll(id, 'up');
  await apply(['web', 'web']);
  await explainOutage('rowan-0', 'From the early days.');
  await apply(['sites', 'sites']);
  expect(await (await share({ group: 'sites', from, to: now() }))()).toContain(
    'From the early days.',
  );
  await apply(['front', 'back']);
  expect(await readFeed('rowan')).toContain('From the early days.');
});

test("a shared window is in a client's report as a part, which verifies", async () => {
  for (const group of ['juniper', 'larch']) await watch(`${group}-site`, { group });
  await addClient('juniper');
  const from = now();
  await write('POST', '/v1/maintenance', {
    id: 'juniper-and-larch',
    selector: { groups: ['juniper', 'larch'] },
    from: formatTimestamp(Date.now() - 60_000),
    until: formatTimestamp(Date.now() + 15_000),
    reason: 'Larch moves in',
  });
  await write('POST', '/v1/maintenance/juniper-and-larch/extend', { by: '1h' });
  await network.fastForward(16_000);
  await write('POST', '/v1/maintenance/juniper-and-larch/end');
  const query = new URLSearchParams({ from, to: now() }).toString();
  const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
  async function listAnnounced(monitor: string) {
    const { text } = await settled('GET', `/v1/monitors/${monitor}/report?${query}`);
    const { checks } = verifyReport(Buffer.from(text), root, { verifier: nodeVerifier });
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
    return (JSON.parse(text) as ReportFile).maintenance?.map(({ plan }) => {
      const { window, monitors, reason } = parseMaintenance(
        payloadOf(plan.envelope, PAYLOAD_TYPES.record),
      ).predicate;
      return `${window}: ${reason}: ${monitors.join()}`;
    });
  }
  expect(await listAnnounced('juniper-site')).toEqual(
    Array(2).fill('maintenance: Planned maintenance: juniper-site'),
  );
  // It has no client, no page and no SLA.
  expect(await listAnnounced('larch-site')).toEqual(
    Array(2).fill('maintenance: Planned maintenance: larch-site'),
  );
});

test("a composite with another client's member applies, and its evidence is not passed on", async () => {
  const from = now();
  for (const group of ['maple', 'oak']) {
    await watch(`${group}-site`, { group });
    await addClient(group);
  }
  const whole = {
    id: 'whole',
    name: 'whole',
    type: 'composite',
    group: 'maple',
    downWhen: 1,
    alerts: [],
  };
  await write('POST', '/v1/apply', {
    owner: 'test',
    monitors: [{ ...whole, members: ['maple-site', 'oak-site'] }],
  });
  await network.trigger('oak-site', 'down');
  const { id } = await api.incidentOf('whole', 'open');
  await network.stored();
  const answers = [
    await api.call('PUT', `/v1/incidents/${id}/proof-link`),
    await settled('GET', `/v1/incidents/${id}/evidence?format=pdf`),
    await settled('POST', '/v1/report-links', { monitor: 'whole', from, to: now() }),
  ];
  for (const { status, text } of answers)
    expect([status, text]).toEqual([409, expect.stringContaining('a member of another client')]);
  expect((await settled('GET', `/v1/incidents/${id}/evidence`)).status).toBe(200);
  expect(await sql.count('report_link', "monitors = '{whole}'")).toBe(0);
});

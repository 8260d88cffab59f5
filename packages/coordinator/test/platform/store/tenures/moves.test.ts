/** What a move does to credits, to maintenance and to an outage that is going on. */
import { formatTimestamp, type ReportList } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { runAgency } from '../../../support/agency.ts';
import { change } from '../../../support/gaps.ts';
import { THREE, testNetwork } from '../../../support/network.ts';
import { applyFile } from '../../../support/references.ts';
import { runOutage } from '../../../support/visitor.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api } = network;
const { write, now, writePage, readFeed, addClient, watch, edit, settled } = runAgency(network);

async function addCreditedClient(name: string): Promise<void> {
  const selector = { groups: [name] };
  await watch(`${name}-site`, { group: name });
  await writePage(name, selector);
  await write('POST', '/v1/slas', {
    id: name,
    name,
    selector,
    credits: [{ below: 99.9, credit: 10 }],
  });
}

/** The words on the first page of a group's report of the running month. */
async function previewMonth(group: string): Promise<string> {
  await network.fastForward(1_000);
  const period = { from: `${now().slice(0, 7)}-01T00:00:00.000Z`, to: now() };
  const query = new URLSearchParams({ group, ...period }).toString();
  const { text } = await settled('GET', `/v1/reports/preview?${query}`);
  return text.replaceAll(/<[^>]+>/g, ' ').replaceAll(/\s+/g, ' ');
}

test('the credit of a site that has left does not speak for those whose month is running', async () => {
  await addCreditedClient('spruce');
  await watch('cone', { group: 'spruce' });
  await network.fastForward(1_000);
  await network.trigger('cone', 'up');
  await edit('cone', { group: 'nowhere' });
  expect(await previewMonth('spruce')).toContain('not decided by this report');
});

test('the part of a month after an inherited outage has its credit', async () => {
  for (const name of ['teak', 'thuja']) await addCreditedClient(name);
  await watch('plank', { group: 'teak' });
  await network.trigger('plank', 'down');
  await edit('plank', { group: 'thuja' });
  await network.fastForward(1_000);
  const readFacts = async () => {
    const period = { from: `${now().slice(0, 7)}-01T00:00:00.000Z`, to: now() };
    const query = new URLSearchParams({ group: 'thuja', ...period }).toString();
    return (JSON.parse((await settled('GET', `/v1/reports?${query}`)).text) as ReportList).data;
  };
  const whileDown = await previewMonth('thuja');
  expect(whileDown).toContain('plank is left out');
  expect(whileDown).not.toContain('without an outage');
  await network.trigger('plank', 'up');
  await network.fastForward(1_000);
  const own = await runOutage(network, 'plank');
  await write('DELETE', '/v1/monitors/plank');
  await network.fastForward(1_000);
  expect((await readFacts())[0]).toMatchObject({ incidentIds: [own], creditPpm: 100_000 });
});

const planWindow = (id: string, monitor: string, inMs: number) => ({
  id,
  selector: { monitors: [monitor] },
  from: formatTimestamp(Date.now() + inMs),
  until: formatTimestamp(Date.now() + 3_600_000),
  reason: `The work of ${id}`,
});

test.for([
  ['planned', 3_000],
  ['running', 0],
] as const)('a %s window stays behind when its site is handed on', async ([id, inMs]) => {
  const [former, next] = [`${id}-walnut`, `${id}-willow`];
  for (const name of [former, next]) await addCreditedClient(name);
  await watch(id, { group: former });
  await write('POST', '/v1/maintenance', planWindow(former, id, inMs));
  await readFeed(former);
  await network.fastForward(1_000);
  const move = { action: 'move', ids: [id], group: next };
  expect(await change(api, 'POST', '/v1/bulk', move)).toContain(
    `window ${former} stays with the former client`,
  );
  await network.fastForward(3_000);
  await write('POST', `/v1/maintenance/${former}/extend`, { by: '1h' });
  await network.trigger(id, 'down');
  expect((await api.monitor(id)).inMaintenance).toBeNull();
  expect(await api.incidentOf(id, 'open')).toMatchObject({ planned: false });
  await readFeed(next);
  expect((await api.call('GET', `/status/${next}/api/v2/summary.json`)).text).toContain(
    'major_outage',
  );
  await network.fastForward(2_000);
  await network.trigger(id, 'up');
  const report = await previewMonth(next);
  expect(report).toContain(`${id} missed its target`);
  expect(report).not.toMatch(/left out|walnut/);
  await readFeed(former);
  const feed = (await api.call('GET', `/status/${former}/feed.atom`)).text;
  expect(feed.includes(`The work of ${former}`)).toBe(id === 'running');
  const removal = await write('POST', '/v1/client-removals', { group: former, dryRun: true });
  expect(JSON.stringify(removal)).toContain(`maintenance window ${former}`);
});

test('a window that a file writes together with a move is the new client’s', async () => {
  for (const name of ['yew', 'yucca']) await addCreditedClient(name);
  const apply = (group: string, maintenance: object[]) => {
    const monitor = { id: 'bow', name: 'bow', group, url: 'https://bow.example', alerts: [] };
    return write('POST', '/v1/apply', { owner: 'bow', monitors: [monitor], maintenance });
  };
  await apply('yew', []);
  await apply('yucca', [planWindow('moving-day', 'bow', 0)]);
  expect((await api.monitor('bow')).inMaintenance).toMatchObject({ window: 'moving-day' });
});

test('a file that hands a site on names the recurring window that goes with it', async () => {
  const file = (group: string) => ({
    owner: 'arrow',
    monitors: [{ id: 'arrow', name: 'arrow', group, url: 'https://arrow.example', alerts: [] }],
    maintenance: [
      {
        id: 'nightly',
        selector: { monitors: ['arrow'] },
        cron: '0 3 * * *',
        timezone: 'UTC',
        duration: '10m',
        reason: 'Backup',
      },
    ],
  });
  for (const name of ['beech', 'box']) await addClient(name);
  await applyFile(api, file('beech'));
  expect((await applyFile(api, file('box'))).said.join()).toContain(
    'window nightly recurs, and will cover arrow for the new client too',
  );
});

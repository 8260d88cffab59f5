/** Whatever a visitor, a subscriber, a cron job or a report had before an edit, it has afterwards, or the preview named the loss. */
import {
  GAPS_HEADER,
  type GapResource,
  type MonitorResource,
  type PageSubscriber,
  type Selector,
  type SloResource,
  type StatusPageFiles,
} from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import type { List } from '../../support/api-client.ts';
import { change } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { SLA, subscribe } from '../../support/references.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

const site = (name: string) => ({
  name,
  url: `https://${name.toLowerCase()}.example/`,
  interval: '1d',
});
const GOLD = { labels: { tier: 'gold' } };
const EDITED: Readonly<Record<string, object>> = {
  cards: { ...site('Cards'), group: 'Pay', ...GOLD },
  home: { ...site('Home'), group: 'Web' },
  wiki: { ...site('Wiki'), group: 'Web', ...GOLD },
  backup: { name: 'Backup', type: 'heartbeat', heartbeat: { period: '1d' }, group: 'Pay' },
};
const IDS = Object.keys(EDITED);
const [from, until] = [-1, 9].map((hours) =>
  new Date(Date.now() + hours * 3_600_000).toISOString(),
);
const pageOf = (group: string) => ({
  id: 'shop',
  title: 'Shop',
  showBlips: true,
  groups: [
    { name: 'By group', select: { groups: [group] } },
    { name: 'By name and id', select: { monitors: ['Home', 'wiki'] } },
  ],
});
const sloOf = (group: string) => ({
  id: 'sales',
  name: 'Sales',
  selector: { groups: [group] },
  target: 99,
});
const fileOf = (monitors: readonly object[], group = 'Pay') => ({
  owner: 'shop',
  prune: true,
  monitors: [
    ...monitors,
    { name: 'Pair', type: 'composite', members: { groups: ['Web'] } },
    { ...site('App'), dependsOn: [{ groups: ['Pay'] }] },
  ],
  statusPages: [pageOf(group)],
  slos: [sloOf(group)],
  maintenance: [{ id: 'works', selector: GOLD, reason: 'Upgrade', from, until }],
});

type Edit = readonly [method: string, path: string, body?: object];
const monitor = fc.constantFrom(...IDS);
const group = fc.constantFrom('Pay', 'Web', 'Other');
const fields = fc.oneof(
  group.map((name) => ({ group: name })),
  fc.constantFrom<object>(
    { name: 'Renamed' },
    { labels: { tier: 'iron' } },
    { enabled: false },
    { type: 'http', heartbeat: undefined, url: 'https://other.example/' },
  ),
);
const action = fc.oneof(
  group.map((name) => ({ action: 'move', group: name })),
  fc.constantFrom<object>(
    { action: 'delete' },
    { action: 'pause' },
    { action: 'label', labels: { tier: null } },
    { action: 'set-schedule', interval: '12h' },
  ),
);
const bulk = (body: object): Edit => ['POST', '/v1/bulk', { ...body, includeOwned: true }];
const edit: fc.Arbitrary<Edit> = fc.oneof(
  fc
    .tuple(fc.subarray(IDS, { minLength: 3 }), monitor, fields, group)
    .map(([ids, id, more, name]): Edit => [
      'POST',
      '/v1/apply',
      fileOf(
        ids.map((one) => ({ ...EDITED[one], ...(one === id && more) })),
        name,
      ),
    ]),
  fc
    .tuple(monitor, fields)
    .map(([id, more]): Edit => ['PUT', `/v1/monitors/${id}`, { ...EDITED[id], ...more }]),
  monitor.map((id): Edit => ['DELETE', `/v1/monitors/${id}`]),
  group.chain((name) =>
    fc.constantFrom<Edit>(
      ['PUT', '/v1/status-pages/shop', pageOf(name)],
      ['PUT', '/v1/slos/sales', sloOf(name)],
    ),
  ),
  fc
    .tuple(fc.subarray(IDS, { minLength: 1, maxLength: 2 }), action)
    .map(([ids, more]) => bulk({ ids, ...more })),
  group.map((name) =>
    bulk({ match: { groups: [name] }, action: 'move', group: `New ${name}`, renameGroup: true }),
  ),
);

/** How a preview names the loss of each thing. Nothing may take a published incident. */
const NAMED_BY = {
  badge: /^The status page shop /,
  updates: /^Subscribers of the status page shop | has no row /,
  ping: /^The ping address /,
  sla: /^The SLA /,
  slo: /^The SLO sales /,
  member: /^The composite pair /,
  cause: /^The monitor app /,
  maintenance: /^The maintenance window works /,
  incident: /(?!)/,
};
type Thing = keyof typeof NAMED_BY;
const THINGS = Object.keys(NAMED_BY) as Thing[];

/** Asks the routes that people use, and shares no code with the review. */
async function observe(): Promise<Record<Thing | 'paused', string[]>> {
  const { data: all } = await api.get<List<MonitorResource>>('/v1/monitors');
  const { files } = await api.get<StatusPageFiles>(
    '/v1/status-pages/shop/files?base=https://status.example/',
  );
  const subscribers = await api.get<List<PageSubscriber>>('/v1/status-pages/shop/subscribers');
  const members = JSON.stringify(await api.get('/v1/monitors/pair/members'));
  const where = (has: (one: MonitorResource) => unknown) => all.filter(has).map(({ id }) => id);
  const inGroups = (selector: unknown) =>
    where((one) => (selector as Selector).groups?.includes(one.group ?? ''));
  const listFiles = (pattern: RegExp) => files.flatMap(({ path }) => pattern.exec(path)?.[1] ?? []);
  const answering = async (pathOf: (one: MonitorResource) => string | null) => {
    const answers = await Promise.all(
      all
        .map(pathOf)
        .map(async (path) => path !== null && (await api.call('GET', path)).status === 200),
    );
    return where((one) => answers[all.indexOf(one)]);
  };
  const badge = listFiles(/^badges\/([^/]*)(?:\/uptime)?\.svg$/);
  return {
    badge,
    updates: badge.filter((id) => subscribers.data[0]?.components?.includes(id)),
    ping: await answering(({ pingUrl }) => (pingUrl ? new URL(pingUrl).pathname : null)),
    sla: await answering(({ id }) => `/v1/monitors/${id}/sla`),
    slo: inGroups((await api.get<SloResource>('/v1/slos/sales')).selector),
    member: where(({ id }) => id !== 'pair' && members.includes(`"${id}"`)),
    cause: inGroups(all.find(({ id }) => id === 'app')?.dependsOn?.[0]),
    maintenance: where(({ inMaintenance }) => inMaintenance),
    incident: listFiles(/^incidents\/(.*)\.html$/),
    paused: where(({ enabled }) => !enabled),
  };
}

function toPreview([method, path, body]: Edit): Edit {
  if (path === '/v1/apply') return [method, '/v1/plan', { ...body }];
  if (path === '/v1/bulk') return [method, path, { ...body, dryRun: true }];
  return body ? [method, `${path}?dryRun=true`, body] : [method, `${path}?dryRun=true`];
}

/** What the answer says is lost. Null if the edit is refused, as it may be for a user. */
async function send([method, path, body]: Edit): Promise<string[] | null> {
  const answer = await api.call<{ gaps?: GapResource[] } | null>(method, path, { body });
  expect(answer.status < 500 && answer.status !== 429 ? '' : answer.text).toBe('');
  if (answer.status >= 300) return null;
  const header = decodeURIComponent(answer.headers.get(GAPS_HEADER) ?? '');
  const said = answer.body?.gaps?.map(({ summary }) => summary) ?? header.split(/\.(?: |$)/);
  return said.filter((sentence) => THINGS.some((thing) => NAMED_BY[thing].test(sentence)));
}

async function restock() {
  await change(api, 'POST', '/v1/apply', fileOf(IDS.map((id) => ({ ...EDITED[id], id }))));
  for (const id of ['cards', 'home']) await change(api, 'PUT', `/v1/monitors/${id}/sla`, SLA);
  await subscribe(network, 'shop', ['cards', 'home']);
  return observe();
}

const names = (sentence: string, thing: Thing, id: string): boolean =>
  NAMED_BY[thing].test(sentence) && sentence.split(/,? /).includes(id);

test('an edit loses nothing that its preview has not named, and names nothing else', async () => {
  await change(api, 'PUT', '/v1/status-pages/shop', pageOf('Pay'));
  await network.watch('cards', { group: 'Pay' });
  await network.trigger('cards', 'down');
  await network.trigger('cards', 'up');
  expect((await restock()).incident).toHaveLength(1);
  const seen = new Set<Thing>();
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 3, maxLength: 6 }), async (edits) => {
      let before = await restock();
      for (const one of edits) {
        const [previewed, said] = [await send(toPreview(one)), await send(one)];
        if (said !== null) expect(previewed).toEqual(said);
        const [had, has] = [before, await observe()];
        const lost = THINGS.flatMap((thing) =>
          had[thing].filter((id) => !has[thing].includes(id)).map((id) => ({ thing, id })),
        );
        const unnamed = lost.filter(
          ({ thing, id }) => !said?.some((text) => names(text, thing, id)),
        );
        // A paused monitor has no row, but can lose the place to which it would return.
        const places = had.paused.flatMap((id) =>
          (['badge', 'updates'] as const).map((thing) => ({ thing, id })),
        );
        const untrue = (said ?? []).filter(
          (text) => ![...lost, ...places].some(({ thing, id }) => names(text, thing, id)),
        );
        expect({ one, unnamed, untrue }).toEqual({ one, unnamed: [], untrue: [] });
        for (const { thing } of lost) seen.add(thing);
        before = has;
      }
    }),
    // Runs share the database, so a shrunk case would not start from the same state.
    {
      numRuns: isLongRun ? 200 : 12,
      endOnFailure: true,
      examples: [[[bulk({ ids: IDS, action: 'delete' })]]],
    },
  );
  expect(THINGS.filter((thing) => !seen.has(thing))).toEqual(['incident']);
});

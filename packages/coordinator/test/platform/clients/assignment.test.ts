/** Which clients a file or a request implies, and when it is asked. */
import type { Client, Selector } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { Assignment, type Change } from '../../../src/platform/clients/assignment.ts';
import type { Outlet, OutletKey } from '../../../src/platform/store/outlets-table.ts';

const inGroup = (name: string) => ({ groups: [name] });
const bakery: Client = { id: 'bakery', name: 'Bakery', selector: inGroup('Bakery') };
const florist: Client = { id: 'florist', name: 'Florist', selector: inGroup('Florist') };

const site = (id: string, group: string | null, more = {}) => ({
  id,
  group,
  labels: {},
  where: '',
  ...more,
});
const outlet = (key: OutletKey, selector: Selector, more = {}) => ({
  key,
  selectors: [selector],
  claim: null,
  isListed: false,
  where: '',
  ...more,
});
const stored = <T extends { where: string }>(
  { where: _where, ...one }: T,
  client: string | null,
) => ({ ...one, client });

const [PAGE, SLA] = ['status_page/bakery', 'sla/bakery'] as const;
const OUTLETS = [PAGE, SLA].map((key) => stored(outlet(key, inGroup('Bakery')), 'bakery'));

function assign(change: Partial<Change>, outlets: Outlet[] = OUTLETS) {
  const monitors = [
    stored(site('bread', 'Bakery'), 'bakery'),
    stored(site('roses', 'Florist'), 'florist'),
    stored(site('blog', 'Web', { labels: { env: 'prod' } }), null),
  ];
  return new Assignment(
    { clients: [bakery, florist], monitors, outlets, formerClients: new Map() },
    {
      isFile: true,
      clients: [],
      monitors: [],
      outlets: [],
      pruned: new Set(),
      mayWrite: () => true,
      ...change,
    },
  );
}

test.for([
  ['an unlisted page on a group', outlet('status_page/new', inGroup('Web')), 'web'],
  [
    'an unlisted page that picks from one group',
    outlet('status_page/new', { monitors: ['blog'] }),
    'web',
  ],
  ['an SLA on a group', outlet('sla/new', inGroup('Web')), 'web'],
  ['a channel on a client label', outlet('channel/new', { labels: { client: 'Ash' } }), 'ash'],
  ['a channel on another label', outlet('channel/new', { labels: { env: 'prod' } }), null],
  ['a listed page', outlet('status_page/new', inGroup('Web'), { isListed: true }), null],
  [
    "a listed page on a client's group",
    outlet('status_page/new', inGroup('Florist'), { isListed: true }),
    'florist',
  ],
  ['a page of two clients', outlet('status_page/new', { monitors: ['bread', 'roses'] }), null],
  ['one that says it has none', outlet('sla/new', inGroup('Web'), { client: null }), null],
  ['a list in place of the group', outlet(PAGE, { monitors: ['bread'] }), 'bakery'],
  ['a page that gets a second group', outlet(PAGE, { groups: ['Bakery', 'Web'] }), null],
] as const)('the client of %s', ([, written, client]) => {
  const { outlets, monitors } = assign({ outlets: [written] });
  expect(outlets.get(written.key)).toBe(client);
  expect(monitors.get('blog')).toBe(client === 'web' ? client : null);
});

test("a team's page makes no client of another team's monitors", () => {
  const outlets = [outlet('status_page/new', inGroup('Web'))];
  expect(assign({ outlets, mayWrite: () => false }).implied).toEqual([]);
});

test.for([
  [site('bread', 'Florist'), 'florist'],
  [site('bread', 'Nowhere'), null],
  [site('bread', 'Nowhere', { client: 'bakery' }), 'bakery'],
  [site('bread', 'Bakery', { client: null }), null],
  [site('cake', 'Bakery'), 'bakery'],
] as const)('the client of %j is %s', ([written, client]) => {
  expect(assign({ monitors: [written] }).monitors.get(written.id)).toBe(client);
});

const moved = [site('bread', 'Crumb')];
const follow = (...keys: OutletKey[]) => keys.map((key) => outlet(key, inGroup('Crumb')));

test('a client is renamed if all that it has follows its monitors', () => {
  const { implied, monitors, renamedGroups } = assign({
    monitors: moved,
    outlets: follow(PAGE, SLA),
  });
  expect(implied).toEqual([
    { before: bakery, after: { id: 'bakery', name: 'Crumb', selector: inGroup('Crumb') } },
  ]);
  expect(monitors.get('bread')).toBe('bakery');
  expect([...renamedGroups]).toEqual([['Bakery', 'Crumb']]);
});

const replaced = {
  monitors: moved,
  outlets: follow('status_page/crumb'),
  pruned: new Set([PAGE, SLA]),
};

test.for([
  ['leaves open whether', { monitors: moved, outlets: follow(PAGE) }],
  ['leaves open whether', replaced],
  ['that do not, such as roses', { outlets: [outlet(PAGE, { monitors: ['bread', 'roses'] })] }],
  [
    'has no monitor in Florist',
    { outlets: [outlet(SLA, inGroup('Florist'), { client: 'bakery' })] },
  ],
  ['there is no client typo', { monitors: [site('bread', 'Bakery', { client: 'typo' })] }],
  [
    'but the group or label of the client florist',
    { monitors: [site('bread', 'Florist', { client: 'bakery' })] },
  ],
  [
    'which the file deletes',
    { outlets: [outlet(PAGE, inGroup('Bakery'))], pruned: new Set(['client/bakery']) },
  ],
] as const)('a file is refused: %s', ([message, change]) => {
  expect(() => assign(change)).toThrow(message);
});

test('a file that lists the client has answered', () => {
  const renamed = { ...bakery, selector: inGroup('Crumb') };
  expect(assign({ ...replaced, clients: [renamed] }).monitors.get('bread')).toBe('bakery');
  expect(assign({ ...replaced, clients: [bakery] }).monitors.get('bread')).toBe('crumb');
});

test('a list does not leave its client while it names a site that has moved', () => {
  const before = [stored(outlet(PAGE, { monitors: ['bread', 'roses'] }), 'bakery')];
  const write = (...monitors: string[]) =>
    assign({ outlets: [outlet(PAGE, { monitors })] }, before);
  expect(write('roses', 'bread').outlets.get(PAGE)).toBe('bakery');
  expect(() => write('bread', 'roses', 'blog')).toThrow('belongs to the client bakery');
});

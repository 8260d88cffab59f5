/** What the editor of a status page makes of its address, its visibility and whole groups. */
import { NO_MONITOR, type StatusPage } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  changeVisibility,
  chooseId,
  readVisibility,
  restoreQuestion,
  withAllOf,
  withChanges,
  type Member,
} from '../../src/status-pages/page-draft.ts';

const PAGE: StatusPage = { id: 'shop', title: 'Shop', groups: [{ name: 'Services' }] };

test.each([
  ['', 'Crumb & Co Bakery', 'crumb-co-bakery'],
  ['', 'Shop', 'shop-2'],
  ['', 'New', 'new-2'],
  ['My Page', 'Crumb & Co Bakery', 'my-page'],
  // The server refuses it, so that nobody gets an address that they did not type.
  ['shop', 'Crumb & Co Bakery', 'shop'],
])('the address "%s" and the title "%s" give %s', (id, title, expected) => {
  expect(chooseId({ id, title }, [PAGE])).toBe(expected);
});

test('each visibility is reached from each other', () => {
  const all = ['public', 'link', 'password', 'sign-in'] as const;
  for (const from of all) {
    const page = withChanges(PAGE, changeVisibility(from));
    expect(all.map((to) => readVisibility(withChanges(page, changeVisibility(to))))).toEqual(all);
  }
});

test('a page from before is listed, and stays embedded when it is unlisted', () => {
  const page = { ...PAGE, embedOrigins: ['https://shop.example'] };
  expect(readVisibility(page)).toBe('public');
  expect(withChanges(page, changeVisibility('link'))).toEqual({
    ...page,
    access: 'public',
    listed: false,
  });
});

test('restoring asks before it lists a page', () => {
  const unlisted = { ...PAGE, listed: false };
  expect(restoreQuestion(unlisted, PAGE, { shown: [] })).toContain('listed at /status');
  expect(restoreQuestion(PAGE, unlisted, { shown: [] })).toBeNull();
});

const MONITORS = Object.entries({ cakes: 'Bakery', bread: 'Bakery', cases: 'Law firm' }).map(
  ([monitor, group]): Member => ({ monitor, name: monitor, group, labels: {}, state: 'up' }),
);
const BAKERY = { groups: ['Bakery'] };

test.each([NO_MONITOR, { monitors: ['cakes'] }])(
  'all of a group replaces the list %j',
  (select) => {
    expect(withAllOf([{ name: 'Sites', select, folded: true }], 0, 'Bakery', MONITORS)).toEqual([
      { name: 'Sites', select: BAKERY, folded: true },
    ]);
  },
);

test.each(['cases', 'paused'])('all of a group leaves a list with the monitor %s alone', (id) => {
  const sites = { name: 'Sites', select: { monitors: ['cakes', id] } };
  expect(withAllOf([sites], 0, 'Bakery', MONITORS)).toEqual([
    sites,
    { name: 'Bakery', select: BAKERY },
  ]);
});

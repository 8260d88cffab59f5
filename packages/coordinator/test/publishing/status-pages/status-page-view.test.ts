/** The view of a status page: its groups, states, uptime and maintenance windows. */
import { describe, expect, test } from 'vitest';
import { measureTimeline } from '@trustmonitor/evidence';
import { DAY_MS } from '@trustmonitor/protocol';
import { measureDays } from '../../../src/publishing/status-pages/view/day-view.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import type { PageParts } from '../../../src/publishing/status-pages/view/parts.ts';
import {
  INCIDENT,
  NOW,
  monitorOf,
  dayOf,
  daysBy,
  PAGE,
  NOTHING,
} from '../../support/public-page.ts';

describe('a view', () => {
  test('shows a monitor in the first group that selects it, under its public name', () => {
    const page = {
      ...PAGE,
      names: { api: 'Programming interface' },
      groups: [
        { name: 'Interfaces', select: { monitors: ['api*'] } },
        { name: 'Shop', select: { groups: ['Shop'] } },
      ],
    };
    const monitors = [monitorOf('api'), monitorOf('web'), monitorOf('inner', 'up', 'Office')];
    const { groups } = pageView(page, { ...NOTHING, monitors }, NOW);
    const shown = groups.map(({ name, components }) => [name, components.map((one) => one.name)]);
    expect(shown).toEqual([
      ['Interfaces', ['Programming interface']],
      ['Shop', ['The web']],
    ]);
  });

  test('keeps the order of a list, and sorts what a rule selects naturally', () => {
    const monitors = ['node-10', 'node-2', 'web'].map((id) => monitorOf(id));
    const order = (select: object, names = {}) =>
      pageView(
        { ...PAGE, names, groups: [{ name: 'All', select }] },
        { ...NOTHING, monitors },
        NOW,
      ).groups[0]!.components.map(({ id }) => id);
    expect(order({ monitors: ['The web', 'node-10', 'node-2'] })).toEqual([
      'web',
      'node-10',
      'node-2',
    ]);
    expect(order({ monitors: ['web', 'node-*'] })).toEqual(['web', 'node-2', 'node-10']);
    expect(order({}, { web: 'Apps' })).toEqual(['web', 'node-2', 'node-10']);
  });

  test('shows the worst state, and never reports unknown as operational', () => {
    const stateOf = (...monitors: PageParts['monitors']) =>
      pageView(PAGE, { ...NOTHING, monitors }, NOW).state;
    expect(stateOf(monitorOf('a'), monitorOf('b', 'down'))).toBe('down');
    expect(stateOf(monitorOf('a'), monitorOf('b', null))).toBe('unknown');
    expect(stateOf(monitorOf('a'))).toBe('operational');
    expect(stateOf()).toBe('unknown');
  });

  test('counts only what was measured, and leaves unknown days empty', () => {
    const days = [
      dayOf('api', 2, { up: 0, unknown: DAY_MS }),
      dayOf('api', 1, { up: DAY_MS * 0.75, down: DAY_MS * 0.25 }),
      dayOf('api', 0),
    ];
    const [component] = pageView(
      PAGE,
      { ...NOTHING, monitors: [monitorOf('api')], days: daysBy(days) },
      NOW,
    ).groups[0]!.components;
    expect(component!.measured.bars).toHaveLength(90);
    expect(component!.measured.bars.slice(-4).map(({ worst }) => worst)).toEqual([
      null,
      null,
      'down',
      'operational',
    ]);
    expect(component!.measured.uptime).toBeCloseTo(1.25 / 1.5, 10);
    expect(component!.measured.measuredMs).toBe(1.5 * DAY_MS);
  });

  test('has a bar for each week of a year, and hides no imported outage in the week of a move', () => {
    const own = [{ fromMs: NOW - DAY_MS, toMs: NOW, verdict: 'up' as const }];
    const imported = [{ day: '2026-11-17', up: 3, down: 1 }];
    const { bars, uptime } = measureDays(
      (part) => measureTimeline(own, [], part),
      imported,
      NOW,
      365,
    );
    expect(bars.map(({ fromMs, toMs }) => (toMs - fromMs) / DAY_MS)).toEqual([
      8,
      ...Array<number>(51).fill(7),
    ]);
    expect(bars.at(-1)).toMatchObject({ worst: 'down', downMs: DAY_MS / 4, isImported: true });
    expect(uptime).toBe(1);
  });

  test('shows monitors in maintenance, and only the windows of its own monitors', () => {
    const window = {
      id: 'w',
      fromMs: NOW - 1,
      untilMs: NOW + 60_000,
      reason: 'New disks',
      announcedAtMs: NOW - DAY_MS,
      monitors: [],
    };
    const parts = {
      ...NOTHING,
      monitors: [monitorOf('api', 'down'), monitorOf('web')],
      windows: [
        { ...window, selector: { monitors: ['api'] } },
        { ...window, id: 'later', fromMs: NOW + 1_000, selector: { monitors: ['web'] } },
        { ...window, id: 'other', selector: { monitors: ['elsewhere'] } },
      ],
    };
    const stateWith = (isPlanned: boolean) =>
      pageView(PAGE, { ...parts, incidents: [{ ...INCIDENT, isPlanned }] }, NOW).state;
    expect([stateWith(true), stateWith(false)]).toEqual(['maintenance', 'down']);
    const view = pageView(PAGE, parts, NOW);
    expect(view.groups[0]!.components.map(({ state }) => state)).toEqual([
      'maintenance',
      'operational',
    ]);
    expect(view.maintenance.map(({ id, stage, components }) => [id, stage, components])).toEqual([
      ['w', 'in_progress', [{ id: 'api', name: 'The api' }]],
      ['later', 'scheduled', [{ id: 'web', name: 'The web' }]],
    ]);
  });
});

describe('a composite', () => {
  const rule = { members: ['api', 'web'], downWhen: 'all' };
  const site = { ...monitorOf('site'), verdict: 'degraded' as const, rule };
  const viewWith = (changes: Partial<PageParts['monitors'][number]>) => {
    const monitors = [monitorOf('api'), monitorOf('web'), { ...site, ...changes }];
    return pageView(PAGE, { ...NOTHING, monitors, incidents: [INCIDENT] }, NOW);
  };

  test('hides its members while it is paused, until it is deleted', () => {
    expect(viewWith({ isRetired: true })).toMatchObject({
      groups: [{ components: [] }],
      incidents: [],
    });
    expect(viewWith({ isRetired: true, isDeleted: true }).groups[0]?.components).toHaveLength(2);
  });

  test('leaves the incidents that the page had published', () => {
    const createdAt = new Date(NOW);
    expect(viewWith({ createdAt }).incidents).toMatchObject([{ component: { name: 'The api' } }]);
    expect(viewWith({ createdAt, isOlderThanPage: true }).incidents).toEqual([]);
  });

  test.each([
    ['partial', 'partial'],
    ['down', 'partial'],
    ['up', 'operational'],
  ] as const)('with one member partial and the other %s is %s', (verdict, state) => {
    const monitors = [
      { ...monitorOf('api'), verdict: 'partial' as const },
      { ...monitorOf('web'), verdict },
      site,
    ];
    expect(pageView(PAGE, { ...NOTHING, monitors }, NOW).state).toBe(state);
  });
});

/** Uptime Kuma's groups, maintenance and status pages. */
import { expect, test } from 'vitest';
import { importKuma, type KumaSource } from '../../src/index.ts';

const NOW = Date.parse('2027-01-01T00:00:00Z');

const monitor = (id: number, fields: object = {}) => ({
  id,
  type: 'port',
  name: `Port ${id}`,
  hostname: 'a.example',
  port: id,
  active: 1,
  ...fields,
});
const window = (id: number, fields: object) => ({
  id,
  title: `Window ${id}`,
  active: 1,
  monitors: [3],
  timezone: 'Europe/Berlin',
  ...fields,
});
const nightly = {
  strategy: 'recurring-interval',
  interval_day: 1,
  start_time: '23:30',
  end_time: '00:15',
};

const SOURCE: KumaSource = {
  monitors: [
    monitor(1, { type: 'group', name: 'Shop' }),
    monitor(2, { type: 'group', name: 'Paused', parent: 1, active: 0 }),
    monitor(3, { parent: 1, maxretries: 3, retry_interval: 20, interval: 60 }),
    monitor(4, { parent: 2 }),
    monitor(5, {
      type: 'http',
      url: 'https://me:planted@b.example/?a=1&token=planted',
      timeout: 48,
    }),
  ],
  notifications: [],
  maintenance: [
    window(1, {
      strategy: 'single',
      start_date: '2027-07-01 10:00:00',
      end_date: '2027-07-01 12:00:00',
    }),
    window(2, {
      strategy: 'single',
      start_date: '2026-07-01 10:00:00',
      end_date: '2026-07-01 12:00:00',
    }),
    window(3, { ...nightly, monitors: [1], timezone: 'SAME_AS_SERVER' }),
    window(4, { ...nightly, strategy: 'recurring-day-of-month', days_of_month: '[1,"lastDay1"]' }),
    window(5, { ...nightly, interval_day: 3 }),
    window(6, { strategy: 'manual' }),
  ],
  pages: [
    { id: 1, slug: 'public', title: ' Our services ', published: 0 },
    { id: 2, title: 'Empty' },
  ],
  groups: [{ id: 7, name: 'All', status_page_id: 1 }],
  members: [1, 5].map((monitor_id) => ({ group_id: 7, monitor_id })),
  timezone: 'Asia/Tokyo',
};

test("a group's pause and maintenance apply to its members, and a status page shows it as one row", () => {
  const { monitors, maintenance, statusPages, notes } = importKuma(SOURCE, NOW);
  expect(monitors).toMatchObject([
    { id: 'port-3', group: 'Shop', confirm: { rounds: 4, after: '60s' } },
    { id: 'port-4', group: 'Shop / Paused', enabled: false },
    {
      id: 'port-5',
      url: 'https://b.example/?a=1',
      timeout: '48000ms',
      http: {
        auth: { basic: { username: 'me', password: { secretRef: 'http.auth.password' } } },
        query: { token: { secretRef: 'http.query.token' } },
      },
    },
    { id: 'shop', type: 'composite', members: ['port-3'], downWhen: 'any', alerts: [] },
  ]);
  expect(monitors[0]).not.toHaveProperty('enabled');
  const night = { duration: '2700s', timezone: 'Europe/Berlin' };
  expect(maintenance).toMatchObject([
    { from: '2027-07-01T08:00:00Z', until: '2027-07-01T10:00:00Z', reason: 'Window 1' },
    {
      id: 'maintenance-3',
      selector: { monitors: ['port-3', 'port-4', 'shop'] },
      cron: '30 23 * * *',
      ...night,
      timezone: 'Asia/Tokyo',
    },
    { id: 'maintenance-4', cron: '30 23 1,L * *', ...night },
  ]);
  expect(statusPages).toEqual([
    {
      id: 'public',
      title: 'Our services',
      listed: false,
      groups: [{ name: 'All', select: { monitors: ['shop', 'port-5'] } }],
    },
  ]);
  const messages = notes.map(({ where, what }) => `${where}: ${what}`);
  expect(messages).toEqual([
    expect.stringMatching(/^monitor 1 "Shop": leaves out its paused monitors/),
    expect.stringMatching(/^HTTP 429 and bot challenges/),
    expect.stringMatching(/^maintenance "Window 5": .* cannot repeat every few days/),
    'maintenance "Window 6": was left out: it lasts until it is ended manually; silence its monitors instead',
    'status page "Our services": keeps its groups; its look, domain and past incidents are not imported',
    'status page "Empty": was left out: it shows no monitor that was imported',
  ]);
});

test('a URL with credentials and no query gains no question mark', () => {
  const monitors = [monitor(1, { type: 'http', url: 'https://me:planted@b.example/health' })];
  const imported = importKuma({ ...SOURCE, monitors }, NOW);
  expect(imported.monitors).toMatchObject([{ url: 'https://b.example/health' }]);
});

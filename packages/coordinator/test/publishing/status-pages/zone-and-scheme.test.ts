/** A page's time zone, its colour scheme, and the labels of its badges. */
import { HOUR_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  describeUnreadable,
  findScheme,
} from '../../../src/publishing/status-pages/definitions/scheme.ts';
import { wordsOf } from '../../../src/publishing/status-pages/languages/index.ts';
import { drawBadge } from '../../../src/publishing/status-pages/render/badges.ts';
import { styleSheet } from '../../../src/publishing/status-pages/render/style.ts';
import { listBars } from '../../../src/publishing/status-pages/view/day-view.ts';
import { describeMaintenance } from '../../../src/publishing/status-pages/view/sentences.ts';

test('days begin at midnight in the zone, also when its clocks change', () => {
  const bars = listBars(30, Date.parse('2026-03-29T22:30Z'), 'Europe/Berlin').slice(-3);
  expect(bars.map(({ fromMs, toMs }) => (toMs - fromMs) / HOUR_MS)).toEqual([24, 23, 24]);
  expect(bars[2]?.fromMs).toBe(Date.parse('2026-03-29T22:00Z'));
});

test.each([
  [undefined, '2026-01-31 23:00 UTC'],
  ['Asia/Kolkata', '2026-02-01 04:30 UTC+5:30'],
  ['America/New_York', '2026-01-31 18:00 UTC-5'],
])('a mail in the zone %s says %s', (timezone, time) => {
  const fromMs = Date.parse('2026-01-31T23:00Z');
  const words = wordsOf(timezone === undefined ? {} : { timezone });
  expect(
    describeMaintenance({ fromMs, untilMs: fromMs, components: [] }, 'cancelled', words),
  ).toContain(time);
});

const LIGHT = ':root { --bg: #fff8ef; --surface: #ffffff; --accent: #b3541e }';

test.each([
  [':root { --radius: 0 } /* body { color: white } */ .card { --bg: red }', 'auto'],
  [LIGHT, 'light'],
  ['body { background: ivory }', 'light'],
  ['html{--brand:rgb(16 16 24);--bg:var(--brand);--surface:#181820;--fg:#EEE}', 'dark'],
  [
    `${LIGHT} @media (prefers-color-scheme: dark) { :root { --bg: #111; --surface: black } }`,
    'auto',
  ],
])('%s is readable with the scheme %s', (css, scheme) => {
  const page = { id: 'shop', css };
  expect([findScheme(page), describeUnreadable(page)]).toEqual([scheme, null]);
  expect(styleSheet(page).includes('prefers-color-scheme')).toBe(scheme === 'auto');
});

test('colours that cannot be read are named', () => {
  expect(describeUnreadable({ id: 'shop', css: LIGHT, scheme: 'auto' })).toMatch(
    /not readable in dark mode: --fg on --bg has a contrast of 1\.1\d* to 1.*set scheme: light/,
  );
  expect(describeUnreadable({ id: 'shop', css: ':root { --surface: gray }' })).toContain(
    'not readable',
  );
});

test('a badge has room for all of its label', () => {
  const measure = (label: string) =>
    Number(/width="(\d+)"/.exec(drawBadge({ label, message: 'up', color: '#000' }))?.[1]);
  for (const wide of ['WWWWW', '결제서비스', '🛒🛒🛒🛒🛒'])
    expect(measure(wide)).toBeGreaterThan(measure('aaaaa') + 15);
  expect(drawBadge({ label: `${'a'.repeat(99)}z`, message: 'up', color: '#000' })).toContain(
    'az</text>',
  );
});

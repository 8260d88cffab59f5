/** A page with one incident, as data. */
import { layOut, measureTimeline, sortSpans } from '@trustmonitor/evidence';
import { DAY_MS, type PagePeriod } from '@trustmonitor/protocol';
import { measureDays } from '../../src/publishing/status-pages/view/day-view.ts';
import type { PageParts } from '../../src/publishing/status-pages/view/parts.ts';

export const NOW = Date.UTC(2026, 10, 21, 12);
const TODAY = Date.UTC(2026, 10, 21);
export const BASE = 'https://status.example/';
export const HOSTILE = `"><script>alert(1)</script>&'`;
export const DAY = { up: DAY_MS, degraded: 0, partial: 0, down: 0, unknown: 0 };

export const monitorOf = (id: string, verdict: 'up' | 'down' | null = 'up', group = 'Shop') => ({
  id,
  name: `The ${id}`,
  group,
  labels: { tier: '1' },
  verdict,
  createdAt: new Date(TODAY - 10 * DAY_MS),
});
export const dayOf = (monitor: string, ago: number, times: Partial<typeof DAY> = {}) => ({
  monitor,
  fromMs: TODAY - ago * DAY_MS,
  toMs: TODAY - (ago - 1) * DAY_MS,
  timeMs: { ...DAY, ...times },
});
/** A page's `days`, from timelines that have these. */
export function daysBy(days: readonly ReturnType<typeof dayOf>[], period?: PagePeriod) {
  const timelines = [...Map.groupBy(days, ({ monitor }) => monitor)].map(
    ([id, own]) => [id, sortSpans(own.flatMap((day) => layOut(day, [], [])))] as const,
  );
  const measured = timelines.map(
    ([id, spans]) =>
      [id, measureDays((part) => measureTimeline(spans, [], part), [], NOW, period)] as const,
  );
  return new Map(measured);
}
export const INCIDENT = {
  id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d17',
  monitor: 'api',
  kind: 'down' as const,
  openedAt: new Date(NOW - 3_600_000),
  resolvedAt: null,
  beganAtMs: NOW - 3_600_000,
  endedAtMs: null,
  isPlanned: false,
  regionsDown: 4,
  regions: 5,
  steps: [
    {
      at: new Date(NOW - 3_590_000).toISOString(),
      step: 'open' as const,
      verdict: 'partial' as const,
      digest: 'ab'.repeat(32),
    },
    {
      at: new Date(NOW - 1_800_000).toISOString(),
      step: 'update' as const,
      verdict: 'down' as const,
      digest: 'cd'.repeat(32),
    },
  ],
  notes: [
    {
      id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d20',
      at: new Date(NOW - 2_000_000).toISOString(),
      phase: null,
      edits: [],
      text: 'We know why & fix it.\nNobody loses data.',
    },
  ],
};
export const PAGE = { id: 'shop', title: 'Shop', groups: [{ name: 'All', select: {} }] };
export const NOTHING: PageParts = { monitors: [], incidents: [], windows: [], past: [] };
export const SITE = {
  proofPage: () => Promise.resolve(''),
  root: {
    _type: 'https://trustmonitor.dev/root/v1' as const,
    network: 'n',
    threshold: 1,
    keys: [],
  },
  base: BASE,
  script: () => Promise.resolve('// script'),
  verifier: () => Promise.resolve('<!doctype html>'),
  evidence: (id: string) => Promise.resolve(`{"of":"${id}"}`),
  isProven: () => Promise.resolve(true),
  measure: (period: PagePeriod) => Promise.resolve(daysBy([], period)),
  medianUs: () => Promise.resolve(null),
};

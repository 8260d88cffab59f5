/**
 * Whose past a page shows. Pure. A page notes what it shows whenever it is rendered, so no edit can break a link
 * that a visitor or a subscriber has got. Only a withdrawal does.
 */
import type { StatusPage } from '@trustmonitor/protocol';
import type { PublishedMonitor } from '../tables/published-table.ts';
import type { PublicMonitor } from '../tables/status-pages-table.ts';
import { findReplaced, publicName, selectedFor } from './rows.ts';

/** Whether what began at that time is public. */
export const isPublicAt = ({ fromMs, untilMs }: PublishedMonitor, atMs: number): boolean =>
  atMs >= fromMs && atMs < untilMs;

const AUDIENCES = ['sign-in', 'password', 'public'] as const;

/** The higher, the more people can open it. */
export const audienceOf = ({ access = 'public' }: Pick<StatusPage, 'access'>): number =>
  AUDIENCES.indexOf(access);

/** By monitor. `untilMs` is Infinity while a group selects it. One that has left is never shown to more people than before. */
export function findPublicPasts(
  page: StatusPage,
  monitors: readonly PublicMonitor[],
  published: readonly PublishedMonitor[] = [],
): Map<string, PublishedMonitor> {
  const { access = 'public', evidence: hasEvidence = false } = page;
  const known = new Map(published.map((one) => [one.id, one]));
  const pasts = new Map(
    published
      .filter((one) => audienceOf(one) >= audienceOf(page))
      .map((one) => [
        one.id,
        one.number === undefined ? one : { ...one, ...publicName(page, one) },
      ]),
  );
  const [selected, replaced] = [
    new Set(selectedFor(page, monitors).flat()),
    findReplaced(page, monitors),
  ];
  for (const monitor of monitors) {
    const untilMs = selected.has(monitor) ? Infinity : replaced.get(monitor.id)?.getTime();
    if (untilMs === undefined || untilMs < (pasts.get(monitor.id)?.untilMs ?? 0)) continue;
    const fromMs = known.get(monitor.id)?.fromMs ?? 0;
    pasts.set(monitor.id, { ...publicName(page, monitor), access, hasEvidence, fromMs, untilMs });
  }
  return pasts;
}

/** What must be noted after showing these incidents and occurrences of maintenance. Usually nothing. */
export function listNewlyPublished(
  pasts: ReadonlyMap<string, PublishedMonitor>,
  published: readonly PublishedMonitor[],
  shown: readonly { readonly monitor: string; readonly atMs: number }[],
): PublishedMonitor[] {
  const known = new Map(published.map((one) => [one.id, one]));
  const newest = new Map(
    shown.toSorted((a, b) => a.atMs - b.atMs).map(({ monitor, atMs }) => [monitor, atMs]),
  );
  return [...newest].flatMap(([id, atMs]) => {
    const [past, before] = [pasts.get(id), known.get(id)];
    if (past === undefined) return [];
    const isSame = (['name', 'access', 'hasEvidence'] as const).every(
      (field) => past[field] === before?.[field],
    );
    return isSame && atMs < (before?.untilMs ?? 0) ? [] : { ...past, untilMs: atMs + 1 };
  });
}

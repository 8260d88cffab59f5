/** What a page shows as ongoing, for those who post its updates. */
import { formatTimestamp, type OngoingIncident, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { loadIncidents } from './load-view.ts';
import { isDeclared, statusOf, storiesOf } from './stories.ts';
import { selectMonitorsInIncident } from '../tables/status-pages-table.ts';
import { pageView } from './view.ts';

/** Newest first. */
export async function readOngoing(
  db: Queryable,
  page: StatusPage,
  nowMs: number,
): Promise<OngoingIncident[]> {
  // The console asks this of every page, which must not read the whole fleet each time.
  const among = await selectMonitorsInIncident(db);
  const shown = await loadIncidents(db, page, new Date(nowMs), nowMs, among);
  return storiesOf(pageView(page, { ...shown, windows: [], past: [] }, nowMs))
    .filter(({ resolvedAtMs }) => resolvedAtMs === null)
    .map((story) => ({
      page: page.id,
      id: story.id,
      declared: isDeclared(story.source),
      title: story.title,
      impact: story.impact,
      phase: story.impact === 'none' ? null : statusOf(story),
      openedAt: formatTimestamp(story.source.openedAtMs),
      beganAt: formatTimestamp(story.beganAtMs),
    }));
}

/** What a page shows of incidents, for those who post its updates. */
import {
  formatTimestamp,
  uuid7Time,
  type OngoingIncident,
  type StatusPage,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectMembers } from '../tables/groups-table.ts';
import { wouldExplain } from './group-updates.ts';
import { loadIncidents } from './load-view.ts';
import { isDeclared, statusOf, storiesOf, type Story } from './stories.ts';
import { selectMonitorsInIncident } from '../tables/status-pages-table.ts';
import { pageView } from './page-view.ts';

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
    .map((story) => showEntry(page, story));
}

/** The entries that show the group of a measured incident, also past ones. */
export async function readEntriesOf(
  db: Queryable,
  page: StatusPage,
  incident: Uuid7,
  nowMs: number,
): Promise<OngoingIncident[]> {
  const members = await selectMembers(db, [incident]);
  const ids = new Set(members.map(({ id }) => id));
  const since = new Date(Math.min(nowMs, ...[...ids].map((id) => uuid7Time(id))));
  const shown = await loadIncidents(
    db,
    page,
    since,
    nowMs,
    members.map(({ monitor }) => monitor),
  );
  // An update makes an outage of a planned incident.
  const incidents = shown.incidents.map((one) =>
    one.id === incident ? { ...one, isPlanned: false } : one,
  );
  const own = incidents.map(({ id }) => id).filter((id) => ids.has(id));
  if (own.length === 0) return [];
  const reached = await wouldExplain(db, incident, own, page.id);
  return storiesOf(pageView(page, { ...shown, incidents, windows: [], past: [] }, nowMs))
    .filter(({ outages }) => outages.some(({ id }) => ids.has(id)))
    .map((story) => ({ ...showEntry(page, story), reached }));
}

const showEntry = (page: StatusPage, story: Story): OngoingIncident => ({
  page: page.id,
  pageTitle: page.title,
  ...(page.draft === true && { draft: true }),
  ...(typeof page.client === 'string' && { client: page.client }),
  id: story.id,
  declared: isDeclared(story.source),
  title: story.title,
  impact: story.impact,
  phase: story.impact === 'none' ? null : statusOf(story),
  openedAt: formatTimestamp(story.source.openedAtMs),
  beganAt: formatTimestamp(story.beganAtMs),
  outages: story.outages.length,
  updates: story.timeline.filter(({ kind }) => kind === 'note').length,
});

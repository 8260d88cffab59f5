/** Shows an unsaved wording on the latest outage that the caller may see, its recovery, and a warning. */
import { linesOf } from '@trustmonitor/channels';
import {
  formatTimestamp,
  requireTimezone,
  type WordingPreview,
  type WordingPreviewInput,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { storedViews } from '../delivery/stored-directory.ts';
import { alertsAsSeen } from '../delivery/team-message.ts';
import { isIncident, type IncidentMessage } from '../../messages/kinds/incident.ts';
import { LocalTime } from '../../messages/local-time.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import type { SingleMessage } from '../../messages/story.ts';
import { checkWording } from '../../messages/wording/check.ts';
import { writeExample, writeExampleWarning } from '../../messages/wording/example.ts';
import { mergeWordings } from '../../messages/wording/inherit.ts';
import { tellInWording } from '../../messages/wording/reword.ts';
import { describeScopes } from '../../messages/wording/scope.ts';
import { selectRecentOutages } from './recent-outages-table.ts';

const EXAMPLE_LASTS_MS = 300_000;

export async function previewWording(
  db: Queryable,
  { wording, timezone, inherit = true, titleOnly = false }: WordingPreviewInput,
  reach: Reach,
  nowMs: number,
): Promise<WordingPreview> {
  checkWording(wording);
  requireTimezone(timezone, '/timezone');
  const inherited = inherit ? (await selectRouting(db))?.wording : undefined;
  const recent = await readOutages(db, reach);
  const real = recent.find(({ type }) => type === 'incident.opened');
  const outage = real ?? writeExample(nowMs - EXAMPLE_LASTS_MS);
  const recovery = recent.find(
    ({ type, incident, verdict }) =>
      type === 'incident.resolved' && incident === outage.incident && verdict === 'up',
  ) ?? { ...outage, type: 'incident.resolved', verdict: 'up', at: formatTimestamp(nowMs) };
  const show = (message: SingleMessage): WordingPreview['outage'] => {
    const time = new LocalTime(Date.parse(message.at), timezone);
    const { story } = tellInWording(message, time, mergeWordings(inherited, wording), {
      isPhone: titleOnly,
    });
    return { title: story.title, text: linesOf({ ...story, links: [] }).join('\n') };
  };
  return {
    incident: real?.incident ?? null,
    outage: show(outage),
    recovery: show(recovery),
    warning: show(writeExampleWarning(outage)),
    scopes: describeScopes(wording),
  };
}

/** As a channel of the caller's teams would get them. */
async function readOutages(db: Queryable, reach: Reach): Promise<IncidentMessage[]> {
  const alerts = (await selectRecentOutages(db, await reach.ids(db))).map(({ message, place }) =>
    Object.assign(message, { monitor: { ...message.monitor, ...place } }),
  );
  const all = { type: 'alerts.grouped', at: formatTimestamp(0), summary: '', alerts } as const;
  const seen = await alertsAsSeen(storedViews(db), all, reach);
  return seen.flatMap(({ alert, isOwn }) => (isOwn && isIncident(alert) ? [alert] : []));
}

/** What the sender reads, from PostgreSQL. */
import { confine, targetOf } from '@trustmonitor/protocol';
import { selectSlo } from '../../alerting/slo/slos-table.ts';
import { selectWarningPage } from '../../alerting/warnings/warnings-table.ts';
import { loadPicture } from '../../history/screenshots/index.ts';
import { selectAlert, selectLatestChange } from '../../messages/alerts-table.ts';
import { BURN } from '../../messages/as-warning.ts';
import { isInbound } from '../../messages/kinds/inbound.ts';
import { isNotice, type AnyNotice } from '../../messages/kinds/notice.ts';
import { isWarning } from '../../messages/kinds/warning.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { buildStory, type AlertMessage } from '../../messages/story.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectWithChecks } from '../../platform/store/selectable-table.ts';
import { Tenures } from '../../platform/store/tenures/index.ts';
import { Reach } from '../../platform/teams/index.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';
import { selectFirstPosts } from '../../recipients/channels/chat-posts-table.ts';
import { findFromName } from '../../recipients/channels/send-mail.ts';
import { findAddressee } from './addressee.ts';
import type { Directory, Views } from './directory.ts';
import { loadAnswerable, loadToldAlerts, selectFlapping, type ToldDeps } from './told-alerts.ts';

export function storedDirectory(deps: ToldDeps): Directory {
  const { database: db, stored } = deps;
  return {
    ...storedViews(db),
    isConsoleAway: false,
    async findAddressee(channel) {
      const found = await findAddressee(db, channel);
      return found && { ...found, stored: inheritWording(found.stored, await selectRouting(db)) };
    },
    findReach: (channel) => reachOfChannel(db, channel),
    findFromName: (channel) => findFromName(db, channel),
    loadAlerts: (message) => loadToldAlerts(deps, message, Reach.ALL),
    findAlerts: (keys) => stored.find('key', keys),
    loadAnswerable: (row, addressee) => loadAnswerable(deps, row, addressee),
    listFlapping: (monitors) => selectFlapping(db, monitors),
    readConfig: async (alerts, atMs) => (await stored.readRouting(alerts, atMs)).config,
    listFirstPosts: (at, keys) => selectFirstPosts(db, at, keys),
    loadPicture: (incident) => loadPicture(db, incident).catch(() => undefined),
  };
}

export function storedViews(db: Queryable): Views {
  return {
    listMonitors: async (reach) => (await reach.ids(db)) ?? [],
    async areOwn(alerts, reach, among) {
      const ids = alerts.filter(isWarning).map(({ warning }) => warning);
      const warnings = await selectWarningPage(
        db,
        { id: ids, among, teams: reach.teams },
        ids.length,
      );
      const own = new Set(warnings.flatMap((one) => (one.concernsOthers ? [] : [one.id])));
      const answers: boolean[] = [];
      for (const alert of alerts) {
        const isOthers = isWarning(alert) && !own.has(alert.warning);
        answers.push(!isOthers && (await isWithin(db, alert, reach, among)));
      }
      return answers;
    },
    listMoves: async (key) => (await selectAlert(db, key))?.movedFrom ?? [],
    async readMonitors(ids) {
      const named = await selectWithChecks(db, ids);
      const moved = named.flatMap(({ id, hasMoved }) => (hasMoved ? id : []));
      return {
        monitors: named.map((one) => ({ ...one, target: targetOf(one.check) })),
        tenures: await Tenures.readMoved(db, moved),
      };
    },
  };
}

async function isWithin(
  db: Queryable,
  alert: AlertMessage,
  reach: Reach,
  among: readonly string[],
) {
  if (isNotice(alert)) return concernsTeams(db, alert, reach, among);
  if ('slo' in alert) {
    if (alert.monitor !== null) return among.includes(alert.monitor);
    const stored = await selectSlo(db, alert.slo);
    // The last message of a deleted SLO holds only its id, as its key does.
    if (stored === null) return alert.objective === null;
    return reach.hasSelected(db, confine(stored.definition.selector, stored.claim));
  }
  const hasNoMonitor = isInbound(alert) || (isWarning(alert) && alert.kind === BURN);
  return hasNoMonitor || among.includes(alert.monitor.id);
}

/** Whether it is about their private region, or leaves one of their monitors unchecked. */
async function concernsTeams(
  db: Queryable,
  notice: AnyNotice,
  reach: Reach,
  among: readonly string[],
) {
  const own = new Set(among);
  for (const key of buildStory(notice).keys) {
    const { monitor, covers = [] } = (await selectLatestChange(db, key))?.facts ?? {};
    if (reach.has({ teams: monitor?.teams ?? [] }) || covers.some((id) => own.has(id))) return true;
  }
  return false;
}

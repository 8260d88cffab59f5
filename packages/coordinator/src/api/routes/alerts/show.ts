/** Converts alerts to their API resources, as one caller may see them. */
import { isOutage } from '@trustmonitor/alerting';
import { hasNextStep, reportReceivers } from '@trustmonitor/alerting/routing';
import { formatTimestamp, type AlertDetail, type AlertResource } from '@trustmonitor/protocol';
import {
  isOpen,
  listKeys,
  withPeers,
  type Alert,
  type AlertQuery,
  type AlertStore,
} from '../../../notifying/alerts/alert.ts';
import { describeAlert } from '../../../notifying/alerts/kinds.ts';
import {
  foldAlerts,
  isSpare,
  matchesQuery,
  toLine,
  type Line,
} from '../../../notifying/alerts/list.ts';
import { isWithin, keepWithin } from '../../../notifying/alerts/rights.ts';
import { tellWhatIsNext, tellWhoKnows, type Reader } from '../../../notifying/alerts/standing.ts';
import { listPaged } from '../../../notifying/alerts/verbs.ts';
import { isIncident } from '../../../messages/kinds/incident.ts';
import { hasWarning } from '../../../messages/kinds/warning.ts';
import { isColleague } from '../../../recipients/on-call/unreached.ts';
import type { Memberships, Reach } from '../../../platform/teams/index.ts';
import { keeping, paginate, type Page } from '../../http/pagination.ts';
import { redactHold, redactReceiver } from '../incidents/limits.ts';
import { showHold, showReceiver } from '../incidents/show.ts';
import { runbookOf } from '../../../messages/story-facts.ts';
import { countOthers } from '../../../messages/group-words.ts';
import { channelIdOf } from '../../../platform/store/channels.ts';

const BY_PLACE = { key: 'place', pattern: /^\d[\da-f-]{36}$/ } as const;
const MAX_NAMED = 10;

interface Asked {
  readonly reach: Reach;
  readonly atMs: number;
}

type Scene = Awaited<ReturnType<typeof loadScene>>;

type View = Reader & Scene & { readonly startsMs: ReadonlyMap<string, number> };

/** Only spares and alerts about several monitors need the settings of other monitors. */
async function loadScene(store: AlertStore, alerts: readonly Alert[], { reach, atMs }: Asked) {
  const some = alerts.filter((one) => isSpare(one) || one.facts.about !== undefined);
  const memberships: Memberships = reach.isLimited ? await store.readMemberships() : new Map();
  const sees = (monitor: string): boolean => reach.has({ teams: memberships.get(monitor) ?? [] });
  return { ...(await store.readRouting(some, atMs)), reach, atMs, memberships, sees };
}

export async function loadAlertPage(
  store: AlertStore,
  query: Asked & Omit<AlertQuery, 'before' | 'limit'> & { cursor?: string; limit?: number },
): Promise<Page<AlertResource>> {
  let scene: Scene | undefined;
  const isSeen = ({ facts }: Alert) =>
    isWithin(query.reach, facts, scene?.memberships ?? new Map());
  const isListed = (line: Line): boolean => isSeen(line.alert) && matchesQuery(line, query);
  const select = async (before: string | null, limit: number): Promise<Line[]> => {
    const alerts = await store.list({ ...query, before, limit });
    if (alerts.length === 0) return [];
    const now = (scene ??= await loadScene(store, alerts, query));
    const lines =
      query.state === 'open'
        ? foldAlerts(alerts.filter(isSeen), now).filter(isListed)
        : alerts.map((one) => toLine(one, now));
    return lines
      .filter(({ place }) => before === null || place < before)
      .toSorted((a, b) => (a.place < b.place ? 1 : -1));
  };
  const kept = keeping(
    select,
    ({ place }) => place,
    (lines) => lines.filter(isListed),
  );
  const { data, nextCursor } = await paginate(query, BY_PLACE, kept);
  const reader = scene && (await loadReader(store, data, scene));
  return {
    data: reader ? data.map((line) => showLine(line, reader, query.monitor)) : [],
    nextCursor,
  };
}

export async function loadAlertDetail(
  store: AlertStore,
  alert: Alert,
  asked: Asked,
): Promise<AlertDetail> {
  const group = await keepWithin(store, await withPeers(store, [alert]), asked.reach);
  const scene = await loadScene(store, group, asked);
  const line =
    foldAlerts(group, scene).find((one) => one.alert.id === alert.id) ?? toLine(alert, scene);
  const reader = await loadReader(store, [line], scene);
  const receivers = reportReceivers(alert.state).map((one) => ({
    ...redactReceiver(showReceiver(one, reader.listDeliveries(alert)), scene),
    ...(reader.nameChannel(one.channel) !== one.channel && {
      channelName: reader.nameChannel(one.channel),
    }),
  }));
  return { ...showLine(line, reader), receivers };
}

async function loadReader(store: AlertStore, lines: readonly Line[], scene: Scene): Promise<View> {
  const { people, channels: known, reach } = scene;
  const all = await store.listDeliveries(
    lines.flatMap(({ alert, members }) => [alert, ...members]),
  );
  const byKey = Map.groupBy(
    all.flatMap((sent) => sent.keys.map((key) => ({ key, sent }))),
    ({ key }) => key,
  );
  const names = new Map(
    people
      .filter((one) => isColleague(reach, one))
      .flatMap(({ name, channels }) => channels.map(({ id, way }) => [id, `${name} (${way})`])),
  );
  const shared = new Map(known.map((one) => [channelIdOf(one), one.definition.name]));
  return {
    ...scene,
    startsMs: await store.readStarts(
      lines.map(({ alert }) => alert),
      scene.atMs,
    ),
    nameChannel: (id) =>
      names.get(id) ?? (reach.hasChannel(id) ? (shared.get(id) ?? id) : 'another recipient'),
    nameActor: (actor) => people.find(({ token }) => token.name === actor)?.name ?? actor,
    redact: (hold) => redactHold(showHold(hold), scene),
    // An earlier alert may have had its key.
    listDeliveries: (alert) =>
      listKeys(alert)
        .flatMap((key) => byKey.get(key)?.map(({ sent }) => sent) ?? [])
        .filter(
          ({ endedAt }) =>
            alert.state !== null && (endedAt?.getTime() ?? Infinity) >= alert.state.openedAtMs,
        ),
  };
}

export function findRecord({ message }: Alert): AlertResource['record'] {
  if (isIncident(message)) return 'incident';
  return hasWarning(message) ? 'warning' : null;
}

function showLine(line: Line, reader: View, monitor?: string): AlertResource {
  const { alert, members, covered, severity, needsAnswer, hold } = line;
  const { id, facts, message, ack, resolvedAtMs } = alert;
  const { isUnheard = false, ...whoKnows } = tellWhoKnows(line, reader);
  const words = describeAlert(alert);
  const alsoDown = [...members, ...covered].filter((one) => isOutage(one.facts));
  return {
    id,
    ...words,
    title: words.title + (countOthers(alsoDown.length) || describeStandIn(alert, reader)),
    record: alert.isUnrecorded ? null : findRecord(alert),
    state: isOpen(alert) ? (ack === null ? 'firing' : 'acknowledged') : 'resolved',
    severity,
    needsAnswer,
    monitor: facts.monitor?.id ?? null,
    group: facts.monitor?.group ?? null,
    runbook: ('runbook' in message && runbookOf(message)) || message.links.runbook,
    since: formatTimestamp(reader.startsMs.get(id) ?? Date.parse(message.since)),
    resolvedAt: resolvedAtMs === null ? null : formatTimestamp(resolvedAtMs),
    acknowledged: ack,
    held: hold && reader.redact(hold),
    whoKnows,
    isUnheard,
    next: tellWhatIsNext(line, reader),
    hasNextStep: listPaged([alert, ...members]).some(
      (one) => isOpen(one) && one.state !== null && hasNextStep(one.state, reader.atMs),
    ),
    members: showOthers(members, monitor),
    covers: showOthers(covered, monitor),
  };
}

function describeStandIn(alert: Alert, { config, sees }: Scene): string {
  const by = alert.state?.spared?.[0]?.hold?.by ?? null;
  if (by === null || !isSpare(alert) || !isOpen(alert) || !sees(by)) return '';
  return `, and ${config.subjects.get(by)?.monitor?.name ?? by} still works`;
}

function showOthers(all: readonly Alert[], asked: string | undefined): AlertResource['members'] {
  const rank = ({ facts }: Alert): number =>
    2 * Number(facts.monitor?.id === asked) + Number(isOutage(facts));
  const first = all
    .toSorted((a, b) => rank(b) - rank(a) || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_NAMED)
    .map((alert) => {
      const [{ kind, title }, { monitor }] = [describeAlert(alert), alert.facts];
      const name = kind === 'outage' ? (monitor?.name ?? title) : title;
      return { id: alert.id, kind, monitor: monitor?.id ?? null, name };
    });
  return { count: all.length, first };
}

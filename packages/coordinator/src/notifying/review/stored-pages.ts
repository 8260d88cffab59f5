/** The pages of a period, found in the delivery log, with what became of their alerts. */
import {
  PageFinder,
  SAME_PAGE_MS,
  wallTimeOf,
  type Page,
  type PageNews,
} from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { MINUTE_MS } from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices, startSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { findAlertId } from '../alerts/kinds.ts';
import { isWithin } from '../alerts/rights.ts';
import { isAcknowledgeable } from '../../messages/message.ts';
import { buildStory } from '../../messages/story.ts';
import { loadRecipients, type Party, type Recipients } from './recipients.ts';
import {
  selectFalseAlarms,
  selectOutcomes,
  selectReviewedMonitors,
  streamSent,
  type Outcome,
  type ReviewedMonitor,
  type SentPart,
} from './review-table.ts';

export interface Asked extends Span {
  readonly reach: Reach;
  readonly nowMs: number;
  /** For recipients who have no time zone anywhere. */
  readonly usualZone: string;
}

export interface PagedAlert extends Pick<Outcome, 'id' | 'resolvedAtMs' | 'acksMs'> {
  readonly subject: Party;
  /** A false alarm is none. */
  readonly isIncident: boolean;
  readonly isFalseAlarm: boolean;
  /** It has ended, and somebody could have acknowledged it. */
  readonly isOver: boolean;
}

export interface StoredPage {
  readonly atMs: number;
  /** An acknowledgement from then on answers it, also while the message is on its way. */
  readonly queuedAtMs: number;
  readonly recipient: Party;
  /** On the recipient's clock. Monday is 0. */
  readonly weekday: number;
  readonly hour: number;
  /** Those that the reader may see; at least one. */
  readonly alerts: readonly PagedAlert[];
}

export interface StoredPages {
  /** Oldest first. */
  readonly pages: readonly StoredPage[];
  /** Those that the reader may see. */
  readonly monitors: ReadonlyMap<string, Party>;
  readonly countsChats: boolean;
  /** How many messages asked for an answer, and never arrived. */
  readonly lost: number;
  /** How many went to channels whose type is not known any more. */
  readonly unknown: number;
}

interface SentNews extends PageNews {
  readonly part: SentPart;
  readonly queuedAtMs: number;
}

export async function loadPages(db: Queryable, asked: Asked): Promise<StoredPages> {
  const recipients = await loadRecipients(db, asked);
  const { found, lost, unknown } = await readLog(db, asked, recipients);
  const all = await selectReviewedMonitors(db);
  const parties = new Map(all.map((one) => [one.id, showMonitor(one)]));
  const sent = [...found.map(({ news }) => news), ...lost, ...unknown];
  const alerts = await loadAlerts(db, sent, { reach: asked.reach, all, parties });
  const listSeen = (news: readonly SentNews[]): PagedAlert[] => [
    ...new Set(news.flatMap(({ part }) => alerts.get(readAlertId(part)) ?? [])),
  ];
  const readClock = startClocks();
  const pages = await mapInSlices(found, ({ atMs, inbox, news }) => {
    const [recipient, seen] = [recipients.find(inbox.channel), listSeen(news)];
    if (recipient === undefined || seen.length === 0) return [];
    const wall = readClock(atMs, recipient.timezone);
    const [weekday, hour] = [(wall.getUTCDay() + 6) % 7, wall.getUTCHours()];
    const queuedAtMs = news[0]?.queuedAtMs ?? atMs;
    return { atMs, queuedAtMs, recipient: recipient.shown, weekday, hour, alerts: seen };
  });
  const countSeen = (messages: readonly SentNews[][]): number =>
    messages.filter((news) => listSeen(news).length > 0).length;
  const own = new Set(all.flatMap((one) => (asked.reach.has(one) ? one.id : [])));
  return {
    pages: pages.flat(),
    monitors: new Map([...parties].filter(([id]) => own.has(id))),
    countsChats:
      recipients.countsChats ||
      found.some(({ inbox, news }) => inbox.kind === 'chat' && listSeen(news).length > 0),
    lost: countSeen(lost),
    unknown: countSeen(unknown),
  };
}

/**
 * Begins before the period, so that the call after an earlier text is no page. Today's settings decide only about messages
 * without a record, such as those of 0.11.0.
 */
async function readLog(db: Queryable, { fromMs, toMs }: Span, recipients: Recipients) {
  const finder = new PageFinder<SentNews>({ countsChats: true });
  const [lost, unknown]: [SentNews[][], SentNews[][]] = [[], []];
  const pause = startSlices();
  const period = { fromMs: fromMs - SAME_PAGE_MS, toMs };
  for await (const messages of streamSent(db, period, recipients.unpaged)) {
    for (const { channel, atMs, queuedAtMs, hasArrived, to, parts } of messages) {
      await pause();
      const news = parts.map((part) => ({ ...readNews(part), part, queuedAtMs }));
      const recipient = recipients.find(channel);
      const inbox =
        recipient && (to === null ? recipient.inbox : { ...recipient.inbox, channel, kind: to });
      if (inbox && hasArrived) finder.add({ atMs, inbox, news });
      else if (atMs >= fromMs)
        (inbox ? lost : unknown).push(news.filter(({ says }) => says.endsWith('down')));
    }
  }
  const found: Page<SentNews>[] = finder.list().filter(({ atMs }) => atMs >= fromMs);
  return { found, lost, unknown };
}

/** What `readSends` reads from the router's item, read from the message that was written for that item. */
function readNews(part: SentPart): PageNews {
  const { type, monitor, verdict, isSummary, reopens, whole } = part;
  const isFlapping = type === 'monitor.flapping' || type === 'monitor.settled';
  const key = isFlapping ? `flapping/${monitor}` : (findAlertId(part) ?? '');
  if (type === 'monitor.settled' || (isFlapping && verdict === 'up')) return { key, says: 'up' };
  if (!isAcknowledgeable(part) || isSummary || (whole && buildStory(whole).isQuiet))
    return { key, says: 'quiet' };
  return { key, says: /\.(?:reminder|updated)$/.test(type) ? 'still down' : 'down', reopens };
}

const readAlertId = (part: SentPart): string => part.continuedAs ?? findAlertId(part) ?? '';

interface Scene {
  readonly reach: Reach;
  readonly all: readonly ReviewedMonitor[];
  readonly parties: ReadonlyMap<string, Party>;
}

/** Those that the reader may see, by the ids in their messages. A regional outage is one alert with the incident that it became. */
async function loadAlerts(
  db: Queryable,
  sent: readonly (readonly SentNews[])[],
  { reach, all, parties }: Scene,
): Promise<Map<string, PagedAlert>> {
  const parts = new Map<string, SentPart>();
  await mapInSlices(sent, (news) => news.forEach(({ part }) => parts.set(readAlertId(part), part)));
  const outcomes = new Map<string, Outcome>();
  const load = async (ids: readonly string[]): Promise<void> => {
    for (const some of partsOf(ids, 1_000))
      for (const one of await selectOutcomes(db, some)) outcomes.set(one.id, one);
  };
  await load([...parts.keys()]);
  const continued = [...outcomes.values()].filter(({ continuedAs }) => continuedAs !== null);
  await load(continued.flatMap(({ continuedAs }) => continuedAs ?? []));
  const becameIds = new Map<string, string>();
  for (const { id, continuedAs, acksMs } of continued) {
    const incident = outcomes.get(continuedAs ?? '');
    if (incident === undefined) continue;
    const both = [...acksMs, ...incident.acksMs].toSorted((a, b) => a - b);
    outcomes.set(incident.id, { ...incident, acksMs: both });
    becameIds.set(id, incident.id);
  }

  const memberships = new Map(all.map(({ id, teams }) => [id, teams]));
  const falseAlarms = await selectFalseAlarms(db);
  const alerts = new Map<string, PagedAlert>();
  await mapInSlices(parts, ([named, part]) => {
    const id = becameIds.get(named) ?? named;
    const { facts, resolvedAtMs, acksMs } = outcomes.get(id) ?? withoutEvents(part);
    if (reach.isLimited && !isWithin(reach, facts, memberships)) return;
    const alert = alerts.get(id) ?? {
      id,
      resolvedAtMs,
      acksMs,
      subject: findSubject(facts, part, parties),
      isIncident: facts.kind === 'incident' && !falseAlarms.has(id),
      isFalseAlarm: falseAlarms.has(id),
      isOver: resolvedAtMs !== null && facts.isOneOff !== true,
    };
    alerts.set(id, alert).set(named, alert);
  });
  return alerts;
}

/** An outage that began and ended while the database was away has only its messages. */
function withoutEvents({ monitor }: SentPart): Omit<Outcome, 'id' | 'continuedAs'> {
  const about = monitor === undefined ? null : { id: monitor, group: null, labels: {} };
  return { facts: { kind: 'warning', monitor: about }, resolvedAtMs: null, acksMs: [] };
}

const NO_MONITOR = { monitor: null, isDeleted: false, timezone: null } as const;

function findSubject(
  { kind, source, monitor }: Outcome['facts'],
  { slo, name }: SentPart,
  monitors: Scene['parties'],
): Party {
  if (source !== undefined)
    return { id: `source:${source}`, kind: 'source', name: source, ...NO_MONITOR };
  if (slo !== undefined) return { id: `slo:${slo}`, kind: 'slo', name: name ?? slo, ...NO_MONITOR };
  const own = kind === 'notice' ? undefined : monitors.get(monitor?.id ?? '');
  return (
    own ?? { id: 'monitoring', kind: 'monitoring', name: 'TrustMonitor itself', ...NO_MONITOR }
  );
}

function showMonitor({ id, name, isDeleted }: ReviewedMonitor): Party {
  return { id: `monitor:${id}`, kind: 'monitor', name, monitor: id, isDeleted, timezone: null };
}

/** Offsets change only at a full quarter of an hour, and asking for one is slow. */
function startClocks(): (atMs: number, zone: string) => Date {
  const quarterMs = 15 * MINUTE_MS;
  const latest = new Map<string, { fromMs: number; wall: Date }>();
  return (atMs, zone) => {
    const fromMs = atMs - (atMs % quarterMs);
    const known = latest.get(zone);
    const wall = known?.fromMs === fromMs ? known.wall : new Date(wallTimeOf(fromMs, zone));
    latest.set(zone, { fromMs, wall });
    return wall;
  };
}

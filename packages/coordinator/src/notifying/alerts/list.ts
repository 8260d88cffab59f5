/** The list of alerts. One line stands for a group, and for the alerts that are held because of it. */
import {
  findMute,
  isLowUrgency,
  isWorse,
  type RoutingConfig,
  type Severity,
  type Suppression,
} from '@trustmonitor/alerting';
import { isFiring, listResponders } from '@trustmonitor/alerting/routing';
import { isMeantSilent } from '@trustmonitor/protocol';
import { isOpen, isWaiting, type Alert, type AlertQuery } from './alert.ts';
import { listMonitors } from './rights.ts';
import { describeAlert } from './kinds.ts';

export interface Line {
  readonly alert: Alert;
  /** The other members of its group that are in the same state. */
  readonly members: readonly Alert[];
  readonly covered: readonly Alert[];
  readonly severity: Severity;
  /** The silence, maintenance or other alert that holds all its notifications. */
  readonly hold: Suppression | null;
  readonly needsAnswer: boolean;
  /** Lines are sorted by this, descending. `lives-table.ts` calculates the same for those that it reads by the page. */
  readonly place: string;
}

interface Now {
  readonly config: RoutingConfig;
  readonly atMs: number;
}

/** The lines of those that are open, in no order. */
export function foldAlerts(known: readonly Alert[], now: Now): Line[] {
  const alerts = known.filter((one) => isOpen(one) && one.state?.continuedAs === undefined);
  const byKey = new Map(alerts.map((one) => [one.facts.key, one]));
  const nameLine = (alert: Alert): string =>
    `${alert.state?.member?.group ?? alert.id} ${alert.ack ? 'acknowledged' : findMuteOfAll(alert, now)?.by}`;
  const rooted = alerts.map((alert) => ({ alert, root: findRoot(alert, byKey) }));
  return [...Map.groupBy(rooted, ({ root }) => nameLine(root)).values()].flatMap((all) => {
    const own = all.flatMap(({ alert, root }) => (alert === root ? alert : []));
    const covered = all.flatMap(({ alert, root }) => (alert === root ? [] : alert));
    const [lead, ...members] = own.toSorted(
      (a, b) =>
        Number(isCause(b)) - Number(isCause(a)) ||
        Number(notifies(b)) - Number(notifies(a)) ||
        (a.id < b.id ? -1 : 1),
    );
    return lead === undefined ? [] : { ...toLine(lead, now, members), covered };
  });
}

export function toLine(alert: Alert, now: Now, members: readonly Alert[] = []): Line {
  const all = [alert, ...members];
  const severity = all.map(rate).reduce((worst, one) => (isWorse(one, worst) ? one : worst));
  const cover = members.every((one) => findCover(one) !== null) ? findCover(alert) : null;
  const hold = isOpen(alert) ? (findMuteOfAll(alert, now) ?? cover) : null;
  const needsAnswer =
    isWaiting(alert) &&
    hold === null &&
    !all.every(wakesNobody) &&
    !isLowUrgency({ ...alert.facts, severity });
  // A storm from another tool must not bury an outage.
  const ownRank = alert.facts.source === undefined ? 1 + Number(needsAnswer) : 0;
  const isUrgent = isWorse(severity, 'warning') && hold?.kind !== 'explained';
  const rank = isOpen(alert) ? (isUrgent ? 2 : 0) + ownRank : 0;
  return { alert, members, covered: [], severity, hold, needsAnswer, place: `${rank}${alert.id}` };
}

export function matchesQuery(
  line: Line,
  { severity, monitor, source, slo, from, to }: Partial<AlertQuery>,
): boolean {
  const matches = ({ facts, message, state }: Alert): boolean =>
    state?.continuedAs === undefined &&
    (monitor === undefined || listMonitors(facts).includes(monitor)) &&
    (from === undefined || Date.parse(message.since) >= Date.parse(from)) &&
    (to === undefined || Date.parse(message.since) < Date.parse(to)) &&
    (source === undefined || facts.source === source) &&
    (slo === undefined || ('slo' in message && message.slo === slo));
  const all = [line.alert, ...line.members, ...line.covered];
  return severity?.includes(line.severity) !== false && all.some(matches);
}

/** Its composite still works, so it only warns. */
export const isSpare = ({ state }: Alert): boolean =>
  state?.spared !== undefined && state.member?.reason !== 'member';

/** The label changes no routing, so an alert that pages in spite of it still needs an answer. */
export const wakesNobody = (alert: Alert): boolean =>
  isMeantSilent(alert.facts.monitor) && !notifies(alert);

function rate(alert: Alert): Severity {
  if (isSpare(alert)) return 'warning';
  return describeAlert(alert).kind === 'blind' ? 'critical' : alert.facts.severity;
}

const isCause = ({ state }: Alert): boolean =>
  state?.member?.reason === 'cause' || state?.member?.reason === 'composite';

/** Messages are named after such a member, so the line is too. */
const notifies = ({ state }: Alert): boolean => listResponders(state).length > 0;

/** The router notes a hold only when a notification is due, but a silence counts from its start. */
function findMuteOfAll({ facts: { monitor, about = [] } }: Alert, now: Now): Suppression | null {
  const all =
    about.length === 0 ? [monitor] : about.map((id) => now.config.subjects.get(id)?.monitor);
  const mutes = all.map((one) => (one ? findMute(one, now) : null));
  return mutes.includes(null) ? null : (mutes[0] ?? null);
}

/** Only while nobody has been notified of the alert itself. */
function findCover({ state }: Alert): Suppression | null {
  const responders = listResponders(state);
  if (responders.some(isFiring)) return null;
  // An incident that has ended still explains it.
  const holds = responders.flatMap(({ hold }) => hold ?? []);
  return holds.find(({ alert, kind }) => alert !== undefined || kind === 'explained') ?? null;
}

/** The end of its chain of covering alerts. In a circle, each stands for itself. */
function findRoot(alert: Alert, byKey: ReadonlyMap<string, Alert>): Alert {
  const seen = new Set<Alert>();
  for (let one = alert; !seen.has(one);) {
    seen.add(one);
    const next = byKey.get(findCover(one)?.alert ?? '');
    if (next === undefined) return one;
    one = next;
  }
  return alert;
}

/** Routes the cases as they were and as an edit would have had them, and compares their pages. Pure. */
import { routePast, type PastSettings, type RoutedPast } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { HOUR_MS } from '@trustmonitor/protocol';
import { overlaps, type Case, type PastAlert } from './cases.ts';
import type { SentRow } from './past-table.ts';
import { listSent } from './sent.ts';

/** How long an outage can affect the routing of its monitor's next ones, by flapping. */
export const MEMORY_MS = 2 * HOUR_MS;

export interface Routings {
  readonly before: PastSettings;
  readonly after: PastSettings;
}

/** A page, and the alerts that it was about. */
export interface Waking {
  readonly atMs: number;
  readonly reader: string;
  readonly alerts: readonly PastAlert[];
}

/** The pages of one run of the router, oldest first. */
export interface Run {
  readonly wakings: readonly Waking[];
  readonly byAlert: ReadonlyMap<PastAlert, readonly { readonly waking: Waking }[]>;
}

/** The pages under the present settings, and in each run of the edit. */
export interface Pages {
  readonly before: Run;
  readonly after: readonly Run[];
  /** The messages under the present settings. */
  readonly sent: readonly SentRow[];
}

export function* routeCases(
  cases: readonly Case[],
  routings: Routings,
  untilMs: number,
): Generator<void, Pages> {
  const list = (side: 'real' | 'best' | 'worst') => cases.flatMap((one) => one[side]);
  const present = yield* routeAlerts(list('real'), routings.before, untilMs);
  const [before, sent] = [readWakings(present), listSent(present)];
  const best = readWakings(yield* routeAlerts(list('best'), routings.after, untilMs));
  const isExact = cases.every((one) => describeTimes(one.best) === describeTimes(one.worst));
  const worst = isExact
    ? best
    : readWakings(yield* routeAlerts(list('worst'), routings.after, untilMs));
  // Somebody who was never paged never answered, so a real acknowledgement says nothing about a new reader.
  const unanswered = cases
    .filter((one) =>
      one.worst.some(({ events }) => events.some(({ step }) => step === 'acknowledged')),
    )
    .filter((one) => listFirstReaders(before, one) !== listFirstReaders(worst, one))
    .flatMap((one) => one.worst);
  const after = isExact ? [best] : [best, worst];
  if (unanswered.length > 0)
    after.push(readWakings(yield* routeAlerts(list('worst'), routings.after, untilMs, unanswered)));
  return { before, after, sent };
}

const describeTimes = (alerts: readonly PastAlert[]): string =>
  alerts.map(({ events }) => events.map(({ atMs, facts }) => `${atMs} ${facts.verdict}`)).join();

type Routed = RoutedPast<{ readonly alert: PastAlert }>;

/** `unanswered`: the alerts whose acknowledgements are left out. */
export function routeAlerts(
  alerts: readonly PastAlert[],
  settings: PastSettings,
  untilMs: number,
  unanswered: readonly PastAlert[] = [],
): Generator<void, Routed> {
  const events = alerts.flatMap((alert) =>
    alert.events
      .filter(({ step }) => step !== 'acknowledged' || !unanswered.includes(alert))
      .map((event) => ({ ...event, alert })),
  );
  return routePast(events, settings, untilMs);
}

function readWakings({ pages }: Routed): Run {
  const wakings = pages.map(({ atMs, inbox, news }) => ({
    atMs,
    reader: inbox.person ?? inbox.channel,
    alerts: news.flatMap(({ event }) => event?.alert ?? []),
  }));
  const named = wakings.flatMap((waking) => waking.alerts.map((alert) => ({ alert, waking })));
  return { wakings, byAlert: Map.groupBy(named, ({ alert }) => alert) };
}

/** Oldest first. */
export function listWakings({ byAlert }: Run, { real, best, worst }: Case): Waking[] {
  const named = [...real, ...best, ...worst].flatMap((alert) => byAlert.get(alert) ?? []);
  return [...new Set(named.map(({ waking }) => waking))].toSorted((a, b) => a.atMs - b.atMs);
}

function listFirstReaders(run: Run, one: Case): string {
  const own = listWakings(run, one);
  const first = own.filter(({ atMs }) => atMs === own[0]?.atMs);
  return first
    .map(({ reader }) => reader)
    .toSorted()
    .join();
}

export interface Outcome extends Span {
  readonly alert: PastAlert;
  readonly isReal: boolean;
  readonly outcome: 'paged' | 'spared' | 'uncertain' | 'added' | 'quiet';
}

/** What becomes of each incident of a case. `all`: the cases that were routed with it, oldest first. */
export function judgeCase(one: Case, all: readonly Case[], pages: Pages, nowMs: number): Outcome[] {
  const isAdded =
    listWakings(pages.before, one).length === 0 &&
    pages.after.some((run) => listWakings(run, one).length > 0);
  const judge = (alert: PastAlert): Outcome['outcome'] => {
    if (!pages.before.byAlert.has(alert)) return isAdded ? 'added' : 'quiet';
    // A page for an incident that began earlier, or for the warning before it, stands for this outage too.
    const covers = (other: PastAlert) =>
      other.facts.monitor?.id === one.monitor && overlaps(other, alert);
    const paging = pages.after.filter((run) =>
      run.wakings.some(({ alerts }) => alerts.some(covers)),
    );
    if (paging.length === pages.after.length) return 'paged';
    return paging.length === 0 && isSettled(one, all) ? 'spared' : 'uncertain';
  };
  const shown = one.real.length > 0 ? one.real : isAdded ? one.worst : [];
  return shown
    .filter(({ facts }) => facts.kind === 'incident')
    .map((alert) => ({
      alert,
      isReal: one.real.length > 0,
      outcome: judge(alert),
      fromMs: alert.failedAt,
      toMs:
        alert.events.findLast(({ step }) => step === 'resolved')?.facts.failedAtMs ??
        alert.resolvedAt ??
        nowMs,
    }));
}

/** An incident that only flapping holds back might page after all, if the incidents before it are in doubt. */
function isSettled(one: Case, all: readonly Case[]): boolean {
  if (one.best.length + one.worst.length === 0) return true;
  let sinceMs = one.fromMs;
  for (const other of all.toReversed()) {
    if (other.monitor !== one.monitor || other.fromMs > one.fromMs) continue;
    if (other.untilMs < sinceMs - MEMORY_MS) break;
    if (other.isUnknown || other.best.length !== other.worst.length) return false;
    sinceMs = other.fromMs;
  }
  return true;
}

/** How much later the case's first page comes, at the latest. Null unless it pages with and without the edit. */
export function measureDelayMs(one: Case, { before, after }: Pages): number | null {
  const [first] = listWakings(before, one);
  const timesMs = after.flatMap((run) => listWakings(run, one)[0]?.atMs ?? []);
  return first === undefined || timesMs.length === 0 ? null : Math.max(...timesMs) - first.atMs;
}

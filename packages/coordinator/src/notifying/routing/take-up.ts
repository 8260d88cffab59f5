/**
 * Takes up the alerts that were routed in memory, before a turn routes anything.
 *
 *     stored alert ------------------------------------------> goes on from where memory left it
 *     stored alert, recovered in memory -- a round fails ----> pages again; until then it is silent
 *     warning that opened or got worse in memory ------------> its stored events are no news
 *     outage without an incident -- the incident opens ------> the incident continues its escalation, and its alerts at pagers
 *                                -- it recovers before that -> dropped; its notice sends the recovery
 *     member of a group ---------- the incident opens ------> its events wait for the incidents of its peers
 *     outage that ended in memory -- its incident opens late -> as a stored alert that recovered in memory
 */
import {
  CALM,
  dropPending,
  FIRST_MEMORY_EVENT,
  type AlertChange,
  type AlertFacts,
  type RoutingConfig,
} from '@trustmonitor/alerting';
import {
  announceIncident,
  carryInto,
  carryOver,
  isFiring,
  receiversOf,
  withPagerKeys,
  type AlertState,
  type RoutingState,
} from '@trustmonitor/alerting/routing';
import { uuid7Time } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { insertDoubts, type Doubt } from '../../platform/store/doubted-incidents.ts';
import { selectLastRounds, selectRoundPage } from '../../platform/store/rounds/index.ts';
import { markRouted, selectAlert } from '../../messages/alerts-table.ts';
import { markTaken, selectCarried, type Carried } from '../../messages/carried-table.ts';

/** More than confirm any outage. */
const RECENT_ROUNDS = 50;
const HOLD_MS = 10_000;
/** The members of a group are checked together, and so confirmed within seconds of each other. */
const PEER_WAIT_MS = 30_000;

interface Turn {
  readonly events: readonly AlertChange[];
  readonly isMore: boolean;
  readonly config: RoutingConfig;
  readonly atMs: number;
}

export async function takeUpCarried(
  tx: Queryable,
  state: RoutingState,
  { events, isMore, config, atMs }: Turn,
): Promise<{ state: RoutingState; events: AlertChange[]; isAnyLeft: boolean }> {
  const withKeys = (one: Carried): Carried => ({ ...one, state: withPagerKeys(one.state, config) });
  const rows = (await selectCarried(tx)).map((row) => ({ ...row, carried: withKeys(row.carried) }));
  const alerts = new Map(state.alerts);
  const openings = events.filter(({ step }) => step === 'opened');
  const firing = [...alerts.values()].filter(({ over }) => over === null);
  const incidents = indexIncidents([...firing, ...openings]);
  const taken = new Map<string, string | null>();
  const routed = new Set(rows.flatMap(({ carried }) => catchUpWarning(alerts, events, carried)));
  const early = await listEarly(tx, rows, indexIncidents(openings), incidents, atMs);
  for (const { id, carried } of rows) {
    const isOutage = carried.monitor !== null;
    const key = isOutage ? incidents.get(carried.monitor) : carried.state.facts.key;
    if (key === undefined || early.has(key)) continue;
    if (await hasEndedBefore(tx, carried, key)) {
      taken.set(id, null);
      continue;
    }
    const opening = alerts.has(key) ? undefined : openings.find(({ facts }) => facts.key === key);
    if (opening === undefined) {
      // If it has ended, those who were paged from memory since then still need its recovery.
      const stored = alerts.get(key) ?? (await selectAlert(tx, key));
      if (stored !== null) alerts.set(key, carryOver(stored, carried));
      else if (isMore) continue;
    } else alerts.set(key, carryInto(opening, carried));
    taken.set(id, isOutage && carried.state.over === null ? key : null);
  }
  for (const key of new Set(taken.values())) {
    const alert = key === null || state.alerts.has(key) ? undefined : alerts.get(key);
    if (alert !== undefined) alerts.set(alert.facts.key, announceIncident(alert, config));
  }
  const waiting = rows.flatMap(({ id, carried }) => (taken.has(id) ? [] : carried));
  const monitors = await holdDependants(tx, state, waiting, atMs);
  await insertDoubts(tx, listHalfRecovered(state, alerts), atMs);
  await markTaken(tx, taken);
  await markRouted(tx, [...routed]);
  return {
    state: { ...state, alerts, monitors },
    events: events.filter((event) => !routed.has(event) && !early.has(event.facts.key)),
    isAnyLeft: taken.size < rows.length,
  };
}

/**
 * The new incidents whose groups still lack others. Alone, such a member would lose the page and the acknowledgement
 * that it has from its peers, and wake somebody again.
 */
async function listEarly(
  tx: Queryable,
  rows: readonly { readonly carried: Carried }[],
  opening: ReadonlyMap<string, string>,
  incidents: ReadonlyMap<string, string>,
  atMs: number,
): Promise<Set<string>> {
  const members = rows.flatMap(({ carried: { monitor, state } }) =>
    monitor !== null && state.over === null && state.member
      ? { monitor, group: state.member.group, sinceMs: state.openedAtMs }
      : [],
  );
  if (!members.some(({ monitor }) => opening.has(monitor))) return new Set();
  const missing = members.filter(({ monitor }) => !incidents.has(monitor));
  const well = await listWell(tx, new Map(missing.map((one) => [one.monitor, one.sinceMs])));
  const lacking = new Set(
    missing.flatMap(({ monitor, group }) => (well.has(monitor) ? [] : group)),
  );
  return new Set(
    members.flatMap(({ monitor, group }) => {
      const key = lacking.has(group) ? opening.get(monitor) : undefined;
      return key !== undefined && atMs - uuid7Time(key) < PEER_WAIT_MS ? key : [];
    }),
  );
}

/** Those of the monitors whose last round began after their time, and found them not down. */
async function listWell(tx: Queryable, sinceMs: ReadonlyMap<string, number>): Promise<Set<string>> {
  const rounds = sinceMs.size === 0 ? [] : await selectLastRounds(tx, [...sinceMs.keys()]);
  const well = rounds.filter(
    ({ monitor, verdict, openedAtMs }) =>
      openedAtMs > (sinceMs.get(monitor) ?? 0) && verdict !== 'down' && verdict !== 'unknown',
  );
  return new Set(well.map(({ monitor }) => monitor));
}

/** Their pages stay open, although people were told of a recovery. `repair.ts` pages them again if they last. */
function listHalfRecovered(before: RoutingState, alerts: RoutingState['alerts']): Doubt[] {
  return [...alerts].flatMap(([incident, alert]) => {
    const {
      facts: { monitor },
      recoveredAtMs,
    } = alert;
    const isNew =
      recoveredAtMs !== undefined && before.alerts.get(incident)?.recoveredAtMs === undefined;
    const isOpen = receiversOf(alert).some((one) => one.onResolve && isFiring(one));
    return isNew && isOpen && monitor !== null
      ? { incident, monitor: monitor.id, needsPage: true }
      : [];
  });
}

/** Brings a warning's alert up to the steps that memory has routed, and returns their stored events. */
function catchUpWarning(
  alerts: Map<string, AlertState>,
  events: readonly AlertChange[],
  carried: Carried,
): AlertChange[] {
  const {
    facts: { kind, key, severity },
    newest,
  } = carried.state;
  if (kind !== 'warning' || newest < FIRST_MEMORY_EVENT) return [];
  const own = events.filter(({ step, facts }) => facts.key === key && step !== 'acknowledged');
  const last = own.find(({ facts }) => facts.severity === severity);
  if (last === undefined) return [];
  const stored = alerts.get(key);
  alerts.set(
    key,
    stored ? { ...stored, facts: last.facts, newest: last.id } : carryInto(last, carried),
  );
  return own.filter(({ id, step }) => id <= last.id && step !== 'resolved');
}

/** The keys of incidents, by their monitors. */
function indexIncidents(all: readonly { readonly facts: AlertFacts }[]): Map<string, string> {
  return new Map(
    all.flatMap(({ facts: { kind, monitor, key } }) =>
      kind === 'incident' && monitor !== null ? [[monitor.id, key]] : [],
    ),
  );
}

/**
 * Whether the outage ended before this incident opened, by the rule that ends its notice: see `findLastingOutages`. A lost
 * incident has no notice. Later rounds belong to the incident, which may already recover when its opening is routed.
 */
async function hasEndedBefore(
  tx: Queryable,
  { monitor, state, isLost }: Carried,
  incident: string,
): Promise<boolean> {
  if (monitor === null) return false;
  const confirmedAtMs = uuid7Time(incident);
  // The commit that was under way when the database was lost goes through when it is back.
  if (state.over !== null) return state.over.atMs < confirmedAtMs;
  const range = { from: new Date(state.openedAtMs), to: new Date(confirmedAtMs), before: null };
  const rounds = await selectRoundPage(tx, monitor, range, RECENT_ROUNDS);
  const lasting = isLost === true ? state.facts.verdict : 'down';
  return rounds.some(({ verdict }) => verdict !== lasting && verdict !== 'unknown');
}

/** An outage has no alert until its incident opens. Its dependants wait meanwhile, as they do after a recovery. */
async function holdDependants(
  tx: Queryable,
  { monitors }: RoutingState,
  waiting: readonly Carried[],
  atMs: number,
): Promise<RoutingState['monitors']> {
  const sinceMs = new Map<string, number>();
  for (const { monitor, state } of waiting) {
    if (monitor === null || state.over !== null || state.facts.verdict !== 'down') continue;
    if ((monitors.get(monitor)?.recoveredAtMs ?? 0) <= atMs) sinceMs.set(monitor, state.openedAtMs);
  }
  if (sinceMs.size === 0) return monitors;
  for (const monitor of await listWell(tx, sinceMs)) sinceMs.delete(monitor);
  const held = new Map(monitors);
  for (const id of sinceMs.keys())
    held.set(id, { ...(monitors.get(id) ?? CALM), recoveredAtMs: atMs + HOLD_MS });
  return held;
}

/** Lets those alerts notify again that recovered in memory, and whose monitors have failed since. */
export async function releaseRelapsed(tx: Queryable, state: RoutingState): Promise<RoutingState> {
  const recovered = [...state.alerts.values()].filter((one) => one.recoveredAtMs !== undefined);
  if (recovered.length === 0) return state;
  const rounds = await selectLastRounds(
    tx,
    recovered.flatMap(({ facts }) => facts.monitor?.id ?? []),
  );
  const failedAtMs = new Map(
    rounds
      .filter(({ verdict }) => verdict === 'down' || verdict === 'partial')
      .map(({ monitor, openedAtMs }) => [monitor, openedAtMs]),
  );
  const released = recovered
    .filter(
      ({ facts, recoveredAtMs = 0 }) =>
        (failedAtMs.get(facts.monitor?.id ?? '') ?? 0) > recoveredAtMs,
    )
    .map((one): [string, AlertState] => [one.facts.key, { ...one, recoveredAtMs: undefined }]);
  return withoutOutdated({ ...state, alerts: new Map([...state.alerts, ...released]) });
}

/** A page that still waits in a group must not follow its recovery, unless it stands for other monitors too. */
function withoutOutdated(state: RoutingState): RoutingState {
  const groups = new Map(state.groups);
  for (const [key, group] of groups) {
    const left = dropPending(group, ({ alert, others }) => {
      const known = state.alerts.get(alert);
      return known?.over === null && known.recoveredAtMs !== undefined && (others?.down ?? 0) === 0;
    });
    groups.set(key, left);
  }
  return { ...state, groups };
}

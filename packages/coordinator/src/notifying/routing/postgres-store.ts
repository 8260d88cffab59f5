/**
 * Keeps the router's state in PostgreSQL, and commits it with the messages. If two routers overlap, a row lock
 * serialises them and the second reloads the state. After a crash, the next routes the uncommitted events again.
 */
import type { AlertChange, AlertFacts, RoutingConfig } from '@trustmonitor/alerting';
import type { RoutingState } from '@trustmonitor/alerting/routing';
import { formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import { selectCorrectedIncidents } from '../../history/timeline/corrections-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { withCache } from '../../platform/store/has-rows.ts';
import { insertEvents } from '../../platform/store/events.ts';
import {
  selectFailingMonitors,
  selectUnknownMonitors,
} from '../../platform/store/monitor-states.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { insertOutboxInOrder } from '../../recipients/channels/outbox-table.ts';
import { prepareDraft } from '../delivery/enqueue.ts';
import {
  STAGED_KEY,
  hasAlertEvents,
  isAlertTurnAt,
  listChanges,
  lockAlertTurn,
  markRouted,
  raiseAlertTurn,
  selectAckEnds,
  selectAlertEvents,
  selectAlertMessages,
  selectRegionsDown,
  selectRoutingState,
  writeChanges,
} from '../../messages/alerts-table.ts';
import { readOpenBurns, type OpenBurns } from '../../alerting/slo/open-burns.ts';
import { loadCompletions, tryMeasure } from './complete-incidents.ts';
import { findProblemTraces } from './problem-traces.ts';
import { readRoutingConfig } from './config.ts';
import type { RoutingInput, RoutingOutput, RoutingStore } from './store.ts';
import { SubjectCache } from './subject-cache.ts';
import { listSubjectKeys } from './subjects-table.ts';
import { releaseRelapsed, takeUpCarried } from './take-up.ts';
import { countUnreached } from './unreached.ts';
import { inheritAcks } from '../alerts/verbs.ts';
import { alertsInTransaction } from './stored-alerts.ts';
import { storeGroups, withStoredGroups } from './regroup.ts';
import { CompositeReader } from '../../platform/store/composites.ts';
import { readWatchingComposites } from './composites.ts';

export const MAX_EVENTS_PER_TURN = 500;

interface Deps extends TaskDeps {
  readonly apiUrl: string;
}

interface Known {
  readonly version: number;
  readonly state: RoutingState;
  /** Whether alerts from memory may wait to be taken up. Storing any raises the version. */
  readonly hasCarried: boolean;
}

export class PostgresStore implements RoutingStore {
  readonly #deps: Deps;
  readonly #composites = new CompositeReader();
  readonly #subjects = new SubjectCache();
  #known: Known | null = null;
  #startedAtMs: number | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  hasEvents(): Promise<boolean> {
    return hasAlertEvents(this.#deps.database);
  }

  forget(): void {
    this.#known = null;
  }

  async peek(): Promise<RoutingInput | null> {
    const { database } = this.#deps;
    const known = this.#known;
    if (known === null || known.hasCarried) return null;
    const [hasEvents, isCurrent, cached] = await Promise.all([
      this.hasEvents(),
      isAlertTurnAt(database, known.version),
      withCache(database),
    ]);
    return hasEvents || !isCurrent ? null : (await this.#read(cached, known, [])).input;
  }

  async turn(decide: (input: RoutingInput) => Promise<RoutingOutput>): Promise<RoutingOutput> {
    const done = await this.#deps.database.transaction(async (tx) => {
      const stored = await this.#lock(tx);
      const waiting = await selectAlertEvents(tx, MAX_EVENTS_PER_TURN);
      const { input, hasCarried } = await this.#read(tx, stored, waiting);
      const output = await decide(input);
      const isChanged = await write(tx, stored.state, input, output);
      const alerts = alertsInTransaction(tx, { skipsLocked: true });
      await inheritAcks(alerts, output.routed.inheritedAcks, input.atMs);
      const version = stored.version + Number(isChanged);
      return { output, known: { version, state: output.routed.state, hasCarried } };
    });
    this.#known = done.known;
    return done.output;
  }

  async #lock(tx: Queryable): Promise<Known> {
    const version = await lockAlertTurn(tx);
    if (version === this.#known?.version) return this.#known;
    return { version, state: await selectRoutingState(tx), hasCarried: true };
  }

  async #read(
    tx: Queryable,
    { state, hasCarried }: Known,
    waiting: readonly AlertChange[],
  ): Promise<{ input: RoutingInput; hasCarried: boolean }> {
    const { clock, log } = this.#deps;
    // An outage gets a short turn, without the events of a source's storm.
    const own = waiting.filter(({ facts }) => facts.source === undefined);
    const events = await withStoredGroups(tx, own.length > 0 ? own : waiting);
    const isMore = events.length < waiting.length || events.length === MAX_EVENTS_PER_TURN;
    const atMs = clock();
    const config = await readRoutingConfig(tx, atMs, subjectsOf(state, events), this.#subjects);
    const taken = hasCarried
      ? await takeUpCarried(tx, state, { events, isMore, config, atMs })
      : null;
    const before = await releaseRelapsed(tx, taken?.state ?? state);
    const { burns, ...conditions } = await readConditions(tx, before, events);
    this.#startedAtMs ??= atMs;
    const alerts = [...before.alerts.values(), ...events].map(({ facts }) => facts);
    const composites = await readWatchingComposites(tx, this.#composites, {
      alerts,
      subjects: config.subjects,
      atMs,
      startedAtMs: this.#startedAtMs,
    });
    const hasSpare = [...before.alerts.values()].some(({ spared }) => spared !== undefined);
    const covers = await readCovers(tx, alerts, hasSpare);
    const input: RoutingInput = {
      atMs,
      before,
      events: taken?.events ?? events,
      isMore,
      mayPause: true,
      config: { ...config, ...burns, ...conditions, ...covers, composites },
      burns,
      readMessages: (ids) => selectAlertMessages(tx, ids),
      loadCompletions: (messages, after) => loadCompletions(tx, messages, after, { atMs, log }),
      findTraces: (asked) =>
        tryMeasure(tx, [...asked], { atMs, log }, () => findProblemTraces(tx, asked, atMs)),
    };
    return { input, hasCarried: taken?.isAnyLeft ?? false };
  }
}

const isStaged = ({ facts }: AlertChange): boolean => facts.key === STAGED_KEY;

/** Returns whether the state has changed. */
async function write(
  tx: Queryable,
  stored: RoutingState,
  { events, config, atMs }: RoutingInput,
  { routed, drafts }: RoutingOutput,
): Promise<boolean> {
  // In one statement: an outage waits for this turn, which in a storm has hundreds of messages.
  const queued = await mapInSlices(drafts, (draft) => prepareDraft(draft, config, atMs));
  await insertOutboxInOrder(tx, queued);
  const isChanged = await writeChanges(tx, stored, routed);
  await storeGroups(tx, stored, routed, atMs);
  await markRouted(tx, events, isChanged || queued.length > 0 || !events.every(isStaged));
  await countUnreached(tx, events, routed.state, config);
  if (isChanged) await raiseAlertTurn(tx);
  await insertEvents(tx, flappingEvents(stored, routed.state, atMs));
  return isChanged;
}

/** What changes about alerts without an event. */
export interface Conditions extends Required<
  Pick<RoutingConfig, 'failing' | 'ackEndsMs' | 'regionsDown' | 'excused'>
> {
  readonly burns: OpenBurns | undefined;
}

export async function readConditions(
  db: Queryable,
  state: RoutingState,
  events: readonly AlertChange[],
): Promise<Conditions> {
  const alerts = [...state.alerts.values(), ...events].map(({ facts }) => facts);
  const suspects = alerts.flatMap(({ lookbackMs, monitor, about = [] }) =>
    lookbackMs === undefined || monitor === null ? [] : [monitor.id, ...about],
  );
  return {
    failing: await selectFailingMonitors(db, suspects),
    burns: alerts.some(({ kind }) => kind === 'slo') ? await readOpenBurns(db) : undefined,
    regionsDown: await selectRegionsDown(db, listRegional(alerts)),
    ackEndsMs: await selectAckEnds(db, listAcknowledged(state, events)),
    excused: await selectCorrectedIncidents(db, listCounted(state, events)),
  };
}

/** What keeps an outage from covering another alert. A lone alert costs no statement, unless it is a spare's. */
export async function readCovers(
  db: Queryable,
  all: readonly AlertFacts[],
  hasSpare = false,
): Promise<Pick<RoutingConfig, 'unknown' | 'failingChannels'>> {
  const hasOutage = all.some(
    ({ kind, regionsDown }) => kind === 'incident' || regionsDown.length > 0,
  );
  if ((all.length < 2 && !hasSpare) || !hasOutage) return {};
  return {
    unknown: await selectUnknownMonitors(
      db,
      all.flatMap(({ monitor }) => monitor?.id ?? []),
    ),
    failingChannels: await selectFailingChannels(db, 'all'),
  };
}

/** The alerts whose regions decide whether one inhibits another. */
function listRegional(alerts: readonly AlertFacts[]): string[] {
  const failing = alerts.filter(({ regionsDown }) => regionsDown.length > 0);
  const isNeeded =
    failing.some(({ verdict }) => verdict !== 'down') &&
    failing.some(({ dependsOn }) => dependsOn.length > 0);
  return isNeeded ? failing.map(({ key }) => key) : [];
}

/** The acknowledgement of a flapping monitor may be that of an outage which has ended. */
function listAcknowledged({ alerts }: RoutingState, events: readonly AlertChange[]): string[] {
  return [
    ...[...alerts.values()].flatMap(({ acknowledged, facts }) =>
      acknowledged === null ? [] : [facts.key, acknowledged.carriedFrom ?? []].flat(),
    ),
    ...events
      .filter((event) => event.step === 'acknowledged' && !isStaged(event))
      .map(({ facts }) => facts.key),
  ];
}

/** The incidents that have made a monitor flap, or may with these events. */
function listCounted({ monitors }: RoutingState, events: readonly AlertChange[]): string[] {
  const changing = new Set(events.map(({ facts }) => facts.monitor?.id));
  return [...monitors]
    .filter(([id, { flappingSinceMs }]) => flappingSinceMs !== null || changing.has(id))
    .flatMap(([, { changes }]) => changes.flatMap(({ incident }) => incident ?? []));
}

/** The keys of the settings that these alerts depend on. */
export function subjectsOf(
  { alerts, monitors }: RoutingState,
  events: readonly AlertChange[],
): string[] {
  const keys = new Set(monitors.keys());
  for (const { facts } of [...alerts.values(), ...events])
    for (const key of listSubjectKeys(facts)) keys.add(key);
  return [...keys];
}

function flappingEvents(before: RoutingState, after: RoutingState, atMs: number): LiveEvent[] {
  const isFlapping = ({ monitors }: RoutingState, monitor: string): boolean =>
    (monitors.get(monitor)?.flappingSinceMs ?? null) !== null;
  const { written, gone } = listChanges(before.monitors, after.monitors);
  return [...written.map(([monitor]) => monitor), ...gone].flatMap((monitor): LiveEvent[] => {
    const flaps = isFlapping(after, monitor);
    if (flaps === isFlapping(before, monitor)) return [];
    const type = flaps ? 'monitor.flapping' : 'monitor.settled';
    return [{ type, at: formatTimestamp(atMs), monitor }];
  });
}

/**
 * Chooses the alerts and monitors that a turn must look at, so that it costs as much as what has changed.
 *
 *     due     -- a later turn than the one that changed it leaves it as it is --------> resting
 *     resting -- an event, its timer, or a change of it or its inputs (`inputs.ts`) --> due
 *     resting -- one that is due links to it (`links.ts`) ----------------------------> due, for this turn
 *
 * The agenda is a cache. It is never stored, and it checks itself against the state that each turn is given.
 */
import type { Now } from '../holds/context.ts';
import { forgetsAt } from '../holds/flapping.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { Moment } from '../model/facts.ts';
import type { RoutingState } from '../model/state.ts';
import type { Sliced, Turn } from '../turn-state.ts';
import { findInputKeys, readInputs, writeCommonInputs, type InputKeys } from './inputs.ts';
import {
  isRestless,
  listAlertLinks,
  listCompositeLinks,
  listEventLinks,
  listMemoryLinks,
  nameAlert,
  nameMemory,
} from './links.ts';

type Value = AlertState | MonitorMemory;

/** An alert, or the memory of a monitor. */
interface Entry extends InputKeys {
  readonly key: string;
  readonly value: Value;
  readonly inputs: string;
  readonly names: readonly string[];
  readonly seenAtMs: number;
  /** Its place in the state, whose order decides that of the messages. */
  place: number;
  restsUntilMs: number;
  /** The next timer of an alert that rests. */
  timerMs: number;
}

/** The entries for one map of the state. */
interface Table {
  readonly byKey: Map<string, Entry>;
  /** As they were in the last turn, which saves looking each up. */
  readonly inOrder: Entry[];
}

/** What one turn looks at. */
interface Choice {
  readonly state: RoutingState;
  /** The earliest timer of the rest. */
  readonly otherTimerMs: number;
}

/** The turn for which it chooses. */
interface Scene extends Now {
  readonly read: (keys: InputKeys) => string;
}

const ENTRIES_PER_SLICE = 500;

const newTable = (): Table => ({ byKey: new Map(), inOrder: [] });

export class Agenda {
  readonly #restMsPerEntry: number;
  #alerts = newTable();
  #monitors = newTable();
  #byName = new Map<string, Set<Entry>>();
  #commonInputs = '';
  #lastAtMs = -Infinity;
  /** These two belong to the turn under way. */
  #due = new Set<Entry>();
  #links = new Set<string>();

  /** `restMsPerEntry`, times the number of alerts and monitors, is the longest rest. */
  constructor(restMsPerEntry: number) {
    this.#restMsPerEntry = restMsPerEntry;
  }

  get #size(): number {
    return this.#alerts.byKey.size + this.#monitors.byKey.size;
  }

  *choose(state: RoutingState, { atMs, news }: Moment, config: RoutingConfig): Sliced<Choice> {
    const common = writeCommonInputs(config, atMs);
    if (common !== this.#commonInputs || atMs < this.#lastAtMs)
      [this.#alerts, this.#monitors, this.#byName] = [
        newTable(),
        newTable(),
        new Map<string, Set<Entry>>(),
      ];
    [this.#commonInputs, this.#lastAtMs] = [common, atMs];
    [this.#due, this.#links] = [new Set(), new Set(listCompositeLinks(config))];

    const scene = { atMs, config, read: readInputs(config, atMs) };
    yield* this.#scan(this.#alerts, state.alerts, scene);
    yield* this.#scan(this.#monitors, state.monitors, scene);
    const waiting = [...state.groups.values()].flatMap(({ pending }) =>
      pending.map(({ alert }) => alert),
    );
    for (const key of [...news.map(({ facts }) => facts.key), ...waiting]) {
      const entry = this.#alerts.byKey.get(key);
      if (entry !== undefined) this.#due.add(entry);
    }
    for (const event of news)
      for (const link of listEventLinks(event, state.alerts.get(event.facts.key), config))
        this.#links.add(link);
    yield* this.#followLinks(config);

    const [alerts, monitors] = [new Map<string, AlertState>(), new Map<string, MonitorMemory>()];
    for (const entry of [...this.#due].sort((a, b) => a.place - b.place)) {
      const { key, value } = entry;
      [entry.restsUntilMs, entry.timerMs] = [-Infinity, Infinity];
      if ('facts' in value) alerts.set(key, value);
      else monitors.set(key, value);
    }
    const otherTimerMs = this.#alerts.inOrder.reduce(
      (ms, { timerMs }) => Math.min(ms, timerMs),
      Infinity,
    );
    return { state: { alerts, groups: state.groups, monitors }, otherTimerMs };
  }

  /** Lets those rest that the turn has left as they were. */
  note(turn: Turn): void {
    const { atMs, alerts, monitors, timersMs, inheritedAcks } = turn;
    const longestMs = atMs + this.#restMsPerEntry * this.#size;
    const heirs = new Set(inheritedAcks.map(({ key }) => key));
    for (const entry of this.#due) {
      const { key, value, seenAtMs } = entry;
      // Some rules treat what happened in the same millisecond as part of the same turn.
      if (seenAtMs === atMs) continue;
      if ('facts' in value) {
        if (alerts.get(key) !== value || heirs.has(key) || isRestless(value, turn)) continue;
        entry.timerMs = timersMs.get(key) ?? Infinity;
        entry.restsUntilMs = Math.min(entry.timerMs, longestMs);
      } else if (monitors.get(key) === value && value.flappingSinceMs === null)
        entry.restsUntilMs = Math.min(forgetsAt(value), longestMs);
    }
  }

  /** Brings the table up to date with the state, and notes the entries that are due by themselves. */
  *#scan(table: Table, values: ReadonlyMap<string, Value>, scene: Scene): Sliced<void> {
    const { byKey, inOrder } = table;
    const [keys, all] = [values.keys(), values.values()];
    const scanSlice = (from: number, until: number): void => {
      for (let place = from; place < until; place++) {
        const [key, value] = [keys.next().value as string, all.next().value as Value];
        const last = inOrder[place];
        let entry = last?.key === key ? last : byKey.get(key);
        if (entry?.value !== value || entry.inputs !== scene.read(entry))
          entry = this.#renew(table, key, value, scene);
        entry.place = place;
        inOrder[place] = entry;
        if (entry.restsUntilMs <= scene.atMs) this.#due.add(entry);
      }
    };
    for (let from = 0; from < values.size; from += ENTRIES_PER_SLICE) {
      scanSlice(from, Math.min(values.size, from + ENTRIES_PER_SLICE));
      yield;
    }
    inOrder.length = values.size;
    if (byKey.size === values.size) return;
    for (const entry of byKey.values())
      if (inOrder[entry.place] !== entry) this.#remove(table, entry, scene);
  }

  #renew(table: Table, key: string, value: Value, scene: Scene): Entry {
    const known = table.byKey.get(key);
    if (known !== undefined) this.#remove(table, known, scene);
    const keys = findInputKeys(key, value);
    const { monitorId, monitor, alertKey, ackKey } = keys;
    // Without a spread, all entries have one shape, which keeps the scan fast.
    const entry = {
      key,
      value,
      monitorId,
      monitor,
      alertKey,
      ackKey,
      inputs: scene.read(keys),
      names: 'facts' in value ? nameAlert(value, scene.config) : nameMemory(key, scene.config),
      seenAtMs: scene.atMs,
      place: 0,
      restsUntilMs: -Infinity,
      timerMs: Infinity,
    };
    table.byKey.set(key, entry);
    for (const name of entry.names)
      this.#byName.set(name, (this.#byName.get(name) ?? new Set<Entry>()).add(entry));
    return entry;
  }

  #remove({ byKey }: Table, entry: Entry, { config }: Scene): void {
    byKey.delete(entry.key);
    for (const name of entry.names) {
      const named = this.#byName.get(name);
      if (named?.delete(entry) && named.size === 0) this.#byName.delete(name);
    }
    // Those that it was linked to may miss it.
    for (const link of listLinks(entry, config)) if (this.#byName.has(link)) this.#links.add(link);
  }

  /** Adds all that the due entries link to, and all that those link to. */
  *#followLinks(config: RoutingConfig): Sliced<void> {
    const followed = new Set<string>();
    const follow = (link: string): void => {
      const named = this.#byName.get(link);
      if (named === undefined || followed.has(link)) return;
      followed.add(link);
      for (const entry of named) this.#due.add(entry);
    };
    this.#links.forEach(follow);
    let count = 0;
    for (const entry of this.#due) {
      if (this.#due.size === this.#size) return;
      listLinks(entry, config).forEach(follow);
      if ((count += 1) % ENTRIES_PER_SLICE === 0) yield;
    }
  }
}

const listLinks = ({ key, value }: Entry, config: RoutingConfig): string[] =>
  'facts' in value ? listAlertLinks(value, config) : listMemoryLinks(key, config);

/**
 * Checks gate decisions against the log. A decision states the log size at which it read the
 * incidents, and must list every incident of its monitors that was open at that size. An outdated
 * size could hide incidents, so no record logged between that size and the decision may be minutes
 * older than the decision.
 */
import type { GatePredicate, IncidentPredicate } from '@trustmonitor/protocol';
import { plural } from '@trustmonitor/cli-base/output/words';
import type { Findings } from './report.ts';

/** Allows for clock skew between coordinators, and for the delay before a record is logged. */
const TOLERANCE_MS = 120_000;

interface LoggedIncident {
  readonly incident: string;
  /** Leaf of its first record. */
  readonly openedIn: number;
  /** Leaf of the record that resolved it; null while it is open. */
  readonly resolvedIn: number | null;
}

interface MonitorHistory {
  readonly open: Map<string, LoggedIncident>;
  /** In order of resolution. */
  readonly resolved: LoggedIncident[];
  /** The ids of `resolved`. */
  readonly over: Set<string>;
}

interface Recorded {
  readonly index: number;
  readonly atMs: number;
}

export class GateDecisions {
  readonly #findings: Findings;
  readonly #monitors = new Map<string, MonitorHistory>();
  /** All incident records, in log order. */
  readonly #records: Recorded[] = [];
  #count = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** Call in log order. */
  noteRecord(index: number, predicate: IncidentPredicate): void {
    const { incident, monitor, resolvedAt, recordedAt } = predicate;
    this.#records.push({ index, atMs: Date.parse(recordedAt) });
    const { open, resolved, over } = this.#historyOf(monitor);
    // Amendments can follow the resolution, and so can the records that replace an incident's.
    if (predicate.step === 'open') over.delete(incident);
    if (over.has(incident)) return;
    const logged = open.get(incident) ?? { incident, openedIn: index, resolvedIn: null };
    if (resolvedAt === null) {
      open.set(incident, logged);
      return;
    }
    open.delete(incident);
    over.add(incident);
    resolved.push({ ...logged, resolvedIn: index });
  }

  add(index: number, { facts, recordedAt }: GatePredicate): void {
    this.#count += 1;
    const { logSize, monitors, disabledMonitors, incidents } = facts;
    if (logSize === null || logSize > index) {
      this.#fault(index, `it says that the log had ${logSize ?? 'no'} leaves before it`);
      return;
    }
    this.#checkTimes(index, logSize, Date.parse(facts.at), Date.parse(recordedAt));
    const asked = new Set([...monitors.map(({ monitor }) => monitor), ...disabledMonitors]);
    const named = new Set(incidents.map(({ incident }) => incident));
    for (const monitor of asked) {
      for (const { incident } of this.#openAt(monitor, logSize)) {
        if (named.has(incident)) continue;
        this.#fault(index, `it leaves out incident ${incident} of ${monitor}, which was open`);
      }
    }
  }

  finish(): void {
    const decisions = plural(this.#count, 'decision');
    this.#findings.done('decision.complete', `${decisions}, each with all incidents then open`);
  }

  #historyOf(monitor: string): MonitorHistory {
    const known = this.#monitors.get(monitor);
    if (known !== undefined) return known;
    const made: MonitorHistory = { open: new Map(), resolved: [], over: new Set() };
    this.#monitors.set(monitor, made);
    return made;
  }

  #openAt(monitor: string, logSize: number): LoggedIncident[] {
    const history = this.#monitors.get(monitor);
    if (history === undefined) return [];
    const { open, resolved } = history;
    const later = resolved.findLastIndex(({ resolvedIn }) => (resolvedIn ?? 0) < logSize) + 1;
    const all = [...open.values(), ...resolved.slice(later)];
    return all.filter(({ openedIn }) => openedIn < logSize);
  }

  #checkTimes(index: number, logSize: number, factsMs: number, decidedMs: number): void {
    if (Math.abs(decidedMs - factsMs) > TOLERANCE_MS) {
      this.#fault(index, 'its facts are of another time than the decision');
    }
    const last = this.#records.at(-1);
    if (last !== undefined && last.atMs > decidedMs + TOLERANCE_MS) {
      this.#fault(index, `it is dated before leaf ${last.index}, which the log had before it`);
    }
    const missed = this.#firstFrom(logSize);
    if (missed !== undefined && missed.atMs < factsMs - TOLERANCE_MS) {
      const had = `leaf ${missed.index}, which was recorded minutes before it`;
      this.#fault(index, `it says that the log had ${logSize} leaves, without ${had}`);
    }
  }

  /** The first record at this leaf or later. */
  #firstFrom(leaf: number): Recorded | undefined {
    let [low, high] = [0, this.#records.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#records[middle]?.index ?? leaf) < leaf) low = middle + 1;
      else high = middle;
    }
    return this.#records[low];
  }

  #fault(index: number, detail: string): void {
    this.#findings.fault('decision.complete', `leaf ${index}: ${detail}`);
  }
}

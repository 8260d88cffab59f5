/**
 * Closes incidents without a recovery: manually, or because the monitor is paused or deleted. Each
 * gets a signed `amend` record with the reason. The monitor's state is reset, so a continuing
 * failure opens a new incident. The monitor's coordinator notices at its next commit
 * (`loop/commit.ts`).
 */
import type { Closing } from '@trustmonitor/alerting';
import type { Signer } from '@trustmonitor/evidence';
import { TrustMonitorError, formatTimestamp, mayRepeat, type Uuid7 } from '@trustmonitor/protocol';
import { insertAlertEvents } from '../../messages/alerts-table.ts';
import { closingMessageOf, type CloseReason } from '../../messages/announce.ts';
import { storedFacts } from '../../messages/facts.ts';
import { requireNewestRing } from '../../core/keys/keyrings.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import {
  lockIncident,
  lockOpenIncidents,
  resolveIncidents,
  type StoredIncident,
} from '../../platform/store/incidents.ts';
import { deleteState } from '../../platform/store/monitor-states.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { interruptTimelines, storeExpiry, pauseTimelines } from '../../platform/store/timeline.ts';
import { signAwaited } from '../../core/signing/awaited-results.ts';
import { noteUnobserved } from '../../core/signing/unobserved-note.ts';
import { signAmendment } from '../../core/signing/close-without-recovery.ts';
import { extendChains, selectChains } from '../../core/signing/record-chain-table.ts';
import type { RingReference } from '../../core/signing/sign-record.ts';
import { logSigned } from '../../core/signing/documents.ts';

export interface ClosingDeps {
  readonly ring: RingReference;
  /** Null without a valid key: the incident is then closed unsigned. */
  readonly signer: Signer | null;
  readonly isDateDoubtful?: boolean;
  readonly clock: Clock;
  readonly isLogged: boolean;
  readonly apiUrl: string;
}

/** Signed records are public, so these name no users. */
const REASONS: Readonly<Record<Closing, string>> = {
  paused: 'paused: the monitor is not checked from this time on',
  deleted: 'deleted: the monitor was removed at this time',
};

const reasonOf = (why: CloseReason): string => (why.by === 'hand' ? why.reason : REASONS[why.by]);

interface Locked {
  readonly incident: StoredIncident;
  readonly why: CloseReason;
}

/**
 * The incidents that one transaction closes. Locks follow the decision loop's order: `stopping`,
 * then incidents, then the log.
 */
export class Closings {
  readonly #tx: Queryable;
  readonly #actor: Actor;
  readonly #deps: ClosingDeps;
  readonly #locked: Locked[] = [];
  readonly #stopped = new Map<string, Closing | null>();

  constructor(tx: Queryable, actor: Actor, deps: ClosingDeps) {
    this.#tx = tx;
    this.#actor = actor;
    this.#deps = deps;
  }

  /**
   * Notes that the loop must stop deciding about a monitor: it is paused or deleted or, for null, moves to
   * another shard.
   */
  stop(monitor: string, by: Closing | null): void {
    this.#stopped.set(monitor, by);
  }

  /**
   * Ends the measured time of the stopped monitors, and takes their open incidents. Commits of incidents wait from
   * here on, so call it as late as possible, but before anything is logged. `write` calls it at the latest.
   */
  async settle(): Promise<void> {
    if (this.#stopped.size === 0) return;
    const tx = this.#tx;
    const ended = new Map(
      [...this.#stopped].flatMap(([id, by]) => (by === null ? [] : [[id, by]])),
    );
    this.#stopped.clear();
    await lock(tx, 'stopping');
    for (const incident of await lockOpenIncidents(tx, [...ended.keys()])) {
      this.#locked.push({ incident, why: { by: ended.get(incident.monitor) ?? 'paused' } });
      // An outage lasts until its incident is closed, which then pauses the timeline.
      ended.delete(incident.monitor);
    }
    await pauseTimelines(tx, [...ended.keys()], this.#deps.clock());
  }

  /**
   * Throws `not_found`, or `incident.resolved` when manually resolving a resolved incident. One
   * that recovered just before its monitor changed is skipped.
   */
  async add(id: Uuid7, why: CloseReason): Promise<void> {
    const incident = await lockIncident(this.#tx, id);
    if (incident === null) throw new TrustMonitorError('not_found', `there is no incident ${id}`);
    const { resolvedAtMs } = incident;
    if (resolvedAtMs !== null) {
      if (why.by !== 'hand') return;
      throw new TrustMonitorError('incident.resolved', `incident ${id} is already resolved`, {
        hint: `It was resolved at ${formatTimestamp(resolvedAtMs)}. There is nothing to do.`,
      });
    }
    this.#locked.push({ incident, why });
  }

  /** Throws `RingSuperseded` if the key ring is outdated. */
  async write(): Promise<void> {
    await this.settle();
    if (this.#locked.length === 0) return;
    const tx = this.#tx;
    const { isLogged, signer, ring } = this.#deps;
    const closed = [];
    for (const locked of this.#locked) closed.push(await this.#close(locked));
    if (isLogged && signer !== null) {
      const records = closed.flatMap((one) => one.records);
      await logSigned(tx, 'record', records, signer);
      await requireNewestRing(tx, ring);
    }
    await insertEvents(
      tx,
      closed.map(({ id: incident, monitor, verdict, resolvedAtMs }) => {
        const at = formatTimestamp(resolvedAtMs);
        return { type: 'incident.resolved', at, incident, monitor, verdict };
      }),
    );
  }

  /** Returns the resolved incident, with the records that are to be logged. */
  async #close({ incident, why }: Locked) {
    const tx = this.#tx;
    const nowMs = Math.max(this.#deps.clock(), incident.openedAtMs);
    await storeExpiry(tx, incident.monitor, nowMs);
    const noted = await noteUnobserved(tx, [{ ...incident, closing: { toMs: nowMs } }], this.#deps);
    const chainOf = await selectChains(tx, [incident.id]);
    const chain = chainOf(incident.id);
    const reason = reasonOf(why);
    const note = (await this.#mayBeCutOff(incident)) ? signAwaited(chain.last, this.#deps) : null;
    const record = signAmendment(note ?? chain.last, reason, this.#deps);
    const resolvedAtMs = record?.recordedAtMs ?? nowMs;
    const closed = { ...incident, resolvedAtMs };
    const state = why.by === 'hand' ? 'unwatched' : 'paused';
    await interruptTimelines(tx, [incident.monitor], { atMs: resolvedAtMs, state });
    await resolveIncidents(tx, [
      { id: incident.id, verdict: incident.verdict, atMs: resolvedAtMs },
    ]);
    await deleteState(tx, incident.monitor);
    const { isDateDoubtful = false } = this.#deps;
    const links = [note, record].map((one) => ({ chain, record: one }));
    const toLog = await extendChains(tx, links, isDateDoubtful);
    await this.#announce(closed, why);
    await insertAudit(tx, {
      actor: this.#actor,
      action: 'incident.resolved',
      subject: incident.id,
      before: chain.last?.digest ?? null,
      after: digestOfState({ reason, record: record?.digest ?? null }),
    });
    return { ...closed, records: [...noted, ...toLog] };
  }

  /** Whether its checks have no quorum, so that its agents may be repeating them. */
  async #mayBeCutOff({ monitor }: StoredIncident): Promise<boolean> {
    const stored = await selectMonitor(this.#tx, monitor);
    return stored?.state?.unknown?.alerted === true && mayRepeat(stored.definition.check);
  }

  async #announce(incident: StoredIncident, why: CloseReason): Promise<void> {
    const { apiUrl } = this.#deps;
    const monitor = await selectMonitor(this.#tx, incident.monitor);
    const runbook = monitor?.definition.runbook ?? null;
    const facts = storedFacts(incident, monitor?.definition ?? null);
    const message = closingMessageOf(incident, why, { apiUrl, runbook });
    await insertAlertEvents(this.#tx, [{ step: 'resolved', facts, message }]);
  }
}

/**
 * Closes incidents that no round resolves: by hand, or because their monitor is paused or deleted.
 * Each gets a signed `amend` record that gives the reason. What is known of the monitor is forgotten
 * with it: if it is still checked and still fails, another incident opens once that is confirmed.
 * The coordinator that decides about the monitor finds its incident closed at the next commit (`loop/commit.ts`).
 */
import type { Closing } from '@trustmonitor/alerting';
import { parseStatement, payloadOf, signRecord, type Signer } from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  TrustMonitorError,
  formatTimestamp,
  type IncidentStatement,
  type Uuid7,
} from '@trustmonitor/protocol';
import { insertAlertEvents } from '../alerts/alerts-table.ts';
import { closingMessageOf, type Why } from '../alerts/announce.ts';
import { storedFacts } from '../alerts/facts.ts';
import { requireNewestRing } from '../fleet/keyrings.ts';
import type { Clock } from '../runtime/clock.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import { insertEvents } from '../store/events.ts';
import {
  insertRecord,
  lockIncident,
  lockOpenIncidents,
  resolveIncident,
  selectRecords,
  type StoredIncident,
  type StoredRecord,
} from '../store/incidents.ts';
import { deleteState } from '../store/monitor-states.ts';
import { selectMonitor } from '../store/monitors.ts';
import { appendToLog } from './log/append.ts';
import type { RingReference } from './record.ts';

export interface ClosingParts {
  /** The ring in force. */
  readonly ring: RingReference;
  /** Null while no key is in force: the incident is closed, and nothing is signed. */
  readonly signer: Signer | null;
  readonly clock: Clock;
  /** Whether the network keeps a log. */
  readonly isLogged: boolean;
  /** What links in messages start with. */
  readonly apiUrl: string;
}

/** What the signed record says of it. Nobody is named: outsiders read it. */
const REASONS: Readonly<Record<Closing, string>> = {
  paused: 'paused: the monitor is not checked from this time on',
  deleted: 'deleted: the monitor was removed at this time',
};

const reasonOf = (why: Why): string => (why.by === 'hand' ? why.reason : REASONS[why.by]);

interface Closed {
  readonly incident: StoredIncident;
  /** Null where it could not be signed. */
  readonly record: StoredRecord | null;
}

interface Locked {
  readonly incident: StoredIncident;
  readonly why: Why;
}

/**
 * The incidents that one transaction closes. They are locked before their monitors, and signed at the
 * end, where the log is locked: in the order that the decision loop uses.
 */
export class Closings {
  readonly #tx: Queryable;
  readonly #actor: Actor;
  readonly #parts: ClosingParts;
  readonly #locked: Locked[] = [];

  constructor(tx: Queryable, actor: Actor, parts: ClosingParts) {
    this.#tx = tx;
    this.#actor = actor;
    this.#parts = parts;
  }

  /** Of monitors that are about to be paused or deleted; before these are locked. */
  expect(monitors: readonly string[]): Promise<void> {
    return lockOpenIncidents(this.#tx, monitors);
  }

  /**
   * Throws `not_found`, and `incident.resolved` where somebody resolves one that is resolved already;
   * one that has just recovered needs no closing with its monitor.
   */
  async add(id: Uuid7, why: Why): Promise<void> {
    const incident = await lockIncident(this.#tx, id);
    if (incident === null) throw new TrustMonitorError('not_found', `there is no incident ${id}`);
    const { resolvedAtMs } = incident;
    if (resolvedAtMs !== null) {
      if (why.by !== 'hand') return;
      throw new TrustMonitorError('incident.resolved', `incident ${id} is resolved already`, {
        hint: `It was resolved at ${formatTimestamp(resolvedAtMs)}. There is nothing to do.`,
      });
    }
    this.#locked.push({ incident, why });
  }

  /** Throws `RingSuperseded` where the record would name a key ring that is not the newest. */
  async write(): Promise<void> {
    if (this.#locked.length === 0) return;
    const tx = this.#tx;
    const { isLogged, signer, ring } = this.#parts;
    const closed: StoredIncident[] = [];
    const records: StoredRecord[] = [];
    for (const locked of this.#locked) {
      const { incident, record } = await this.#close(locked);
      closed.push(incident);
      if (record !== null) records.push(record);
    }
    if (isLogged && signer !== null) {
      const publicKeys = [signer.publicKey];
      await appendToLog(
        tx,
        records.map(({ digest, envelope }) => ({ kind: 'record', digest, envelope, publicKeys })),
      );
      await requireNewestRing(tx, ring);
    }
    await insertEvents(
      tx,
      closed.map(({ id: incident, monitor, verdict, openedAtMs, resolvedAtMs }) => {
        const at = formatTimestamp(resolvedAtMs ?? openedAtMs);
        return { type: 'incident.resolved', at, incident, monitor, verdict };
      }),
    );
  }

  async #close({ incident, why }: Locked): Promise<Closed> {
    const tx = this.#tx;
    const records = await selectRecords(tx, incident.id);
    const reason = reasonOf(why);
    const record = amendmentOf(records, reason, this.#parts);
    const resolvedAtMs = record?.recordedAtMs ?? Math.max(this.#parts.clock(), incident.openedAtMs);
    const closed = { ...incident, resolvedAtMs };
    await resolveIncident(tx, incident.id, incident.verdict, resolvedAtMs);
    await deleteState(tx, incident.monitor);
    if (record !== null) await insertRecord(tx, record);
    await this.#announce(closed, why);
    await insertAudit(tx, {
      actor: this.#actor,
      action: 'incident.resolved',
      subject: incident.id,
      before: records.at(-1)?.digest ?? null,
      after: digestOfState({ reason, record: record?.digest ?? null }),
    });
    return { incident: closed, record };
  }

  async #announce(incident: StoredIncident, why: Why): Promise<void> {
    const { apiUrl } = this.#parts;
    const monitor = await selectMonitor(this.#tx, incident.monitor);
    const runbook = monitor?.definition.runbook ?? null;
    const facts = storedFacts(incident, monitor?.definition ?? null);
    const message = closingMessageOf(incident, why, { apiUrl, runbook });
    await insertAlertEvents(this.#tx, [{ step: 'resolved', facts, message }]);
  }
}

/**
 * What the newest record says, without its rounds and votes: no round decides this. Null while there is
 * no key to sign with, and for an incident whose beginning could not be signed.
 */
function amendmentOf(
  records: readonly StoredRecord[],
  reason: string,
  { clock, ring, signer }: ClosingParts,
): StoredRecord | null {
  const previous = records.at(-1);
  if (previous === undefined || signer === null) return null;
  const statement = parseStatement(payloadOf(previous.envelope, PAYLOAD_TYPES.record));
  const recordedAtMs = Math.max(clock(), previous.recordedAtMs);
  const amended: IncidentStatement = {
    ...statement,
    predicate: {
      ...statement.predicate,
      step: 'amend',
      previous: previous.digest,
      resolvedAt: formatTimestamp(recordedAtMs),
      recordedAt: formatTimestamp(recordedAtMs),
      keyring: { version: ring.version, digest: ring.digest },
      rounds: [],
      votes: [],
      amendment: { reason },
    },
  };
  const signed = signRecord(amended, signer);
  return {
    digest: signed.digest,
    incident: previous.incident,
    stepNumber: previous.stepNumber + 1,
    step: 'amend',
    envelope: signed.envelope,
    recordedAtMs,
  };
}

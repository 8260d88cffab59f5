/**
 * Moves the ends of an incident to where late rounds put them. A chain of records only grows, and its first and last
 * record date the outage. So the chain is closed with a note, and signed again with the late votes. Both stay in the log.
 */
import { signRecord, type Signer } from '@trustmonitor/evidence';
import {
  formatGapNote,
  formatTimestamp,
  readGapNote,
  type IncidentStatement,
  type Uuid7,
} from '@trustmonitor/protocol';
import { signAmendment, type AmendingDeps } from '../../core/signing/close-without-recovery.ts';
import {
  extendChains,
  selectChains,
  selectPending,
} from '../../core/signing/record-chain-table.ts';
import { loadSignedVotes, type RecordingDeps } from '../../core/signing/record-incident.ts';
import { buildSignedRecord } from '../../core/signing/sign-record.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Loggable } from '../../platform/store/log.ts';
import {
  insertRecords,
  retireRecords,
  selectRecords,
  type StoredRecord,
} from '../../platform/store/records.ts';
import { relinkCorrection } from '../timeline/corrections-table.ts';
import { findFirstFailureMs, readStatement } from './first-failure.ts';
import { redateIncident, updateKind } from './gap-table.ts';
import type { KnownIncident } from './gap.ts';
import { listSetAside } from './later-updates.ts';
import type { Episode } from './replay.ts';

/** Of 257. The rest is for what the incident still needs. */
const MAX_RECORDS = 240;

export type RedatingDeps = Omit<RecordingDeps, 'announcer'>;

/** The steps that come before an incident's own, those of one that goes on, and those that end it sooner. */
export interface LateSteps {
  readonly start: Episode['steps'];
  readonly updates: Episode['steps'];
  readonly end: Episode['steps'];
}

/** Returns the records to log. An end that cannot be signed still moves, and the incident says so. Hold its lock. */
export async function redate(
  tx: Queryable,
  incident: KnownIncident,
  { start: before, updates, end }: LateSteps,
  deps: RedatingDeps,
): Promise<Loggable[]> {
  const former = await selectRecords(tx, incident.id);
  // The opening may rest on a failure from before the gap, and then dates the outage better than the late rounds do.
  const signedMs = findFirstFailureMs([...former, ...(await selectPending(tx, incident.id))]);
  const start = (before[0]?.effect.rounds[0]?.openedAt ?? 0) > signedMs ? [] : before;
  const late = [...start, ...updates, ...end];
  const signer = (await maySign(tx, incident, former.length + late.length, deps))
    ? deps.signer
    : null;
  const [opening] = former.map(readStatement);
  // A closing by hand is dated by its record, so it cannot be signed again.
  const hasEnd =
    incident.resolvedAtMs === null ||
    end.length > 0 ||
    former.some(({ step }) => step === 'resolve');
  const canSign = signer !== null && opening !== undefined && hasEnd;
  const fitsStart =
    opening !== undefined && start.at(-1)?.effect.verdict === opening.predicate.verdict;
  const [signsStart, signsEnd] = [canSign && fitsStart, canSign && end.length > 0];
  const [lacksStart, lacksEnd] = [start.length > 0 && !signsStart, end.length > 0 && !signsEnd];
  const lacking = lacksStart && lacksEnd ? 'ends' : lacksStart ? 'start' : 'end';
  const beganAtMs = start[0]?.effect.rounds[0]?.openedAt;
  const redating = {
    beganAtMs,
    openedAtMs: signsStart ? start[0]?.effect.at : undefined,
    resolvedAtMs: end.at(-1)?.effect.at,
    unsigned: lacksStart || lacksEnd ? lacking : undefined,
  } as const;
  await redateIncident(tx, incident, redating, deps.clock());
  const isDown = [...before, ...late].some(({ effect }) => effect.verdict === 'down');
  await updateKind(tx, incident.id, isDown ? 'down' : incident.kind);
  if (signer === null) return [];
  const steps = { start: signsStart ? start : [], updates, end, keptUntilMs: incident.settledMs };
  const records =
    signsStart || signsEnd || updates.length + listSetAside(incident).length > 0
      ? await replaceChain(tx, former, steps, { ...deps, signer })
      : await noteStart(tx, incident, beganAtMs, deps);
  const publicKeys = [signer.publicKey];
  return records.map(({ digest, envelope }) => ({ kind: 'record', digest, envelope, publicKeys }));
}

async function maySign(
  db: Queryable,
  incident: KnownIncident,
  records: number,
  { isDateDoubtful }: RedatingDeps,
): Promise<boolean> {
  if (isDateDoubtful || records > MAX_RECORDS) return false;
  return (await selectPending(db, incident.id)).length === 0;
}

/** For a chain that cannot begin again: its evidence at least states when the outage began. */
async function noteStart(
  tx: Queryable,
  { id, resolvedAtMs }: KnownIncident,
  beganAtMs: number | undefined,
  deps: RedatingDeps,
): Promise<StoredRecord[]> {
  if (beganAtMs === undefined) return [];
  const times = { fromMs: beganAtMs, toMs: null, keepsOpen: resolvedAtMs === null };
  return signRestatement(tx, id, times, deps);
}

/** Notes times that no vote in the chain proves, and returns the record to log, if any. */
export async function signRestatement(
  tx: Queryable,
  incident: Uuid7,
  { fromMs, toMs, keepsOpen }: { fromMs: number; toMs: number | null; keepsOpen: boolean },
  deps: AmendingDeps & Pick<RecordingDeps, 'isDateDoubtful'>,
): Promise<StoredRecord[]> {
  const [from, to] = [formatTimestamp(fromMs), toMs === null ? null : formatTimestamp(toMs)];
  const reason = formatGapNote({ kind: 'restated', from, to });
  const chain = (await selectChains(tx, [incident]))(incident);
  const record = signAmendment(chain.last, reason, deps, { keepsOpen });
  return extendChains(tx, [{ chain, record }], deps.isDateDoubtful);
}

type SigningDeps = RedatingDeps & { readonly signer: Signer };

/** Returns the note that closes the former chain, and the new one. */
async function replaceChain(
  tx: Queryable,
  former: readonly StoredRecord[],
  { start, updates, end, keptUntilMs }: LateSteps & { readonly keptUntilMs: number },
  deps: SigningDeps,
): Promise<StoredRecord[]> {
  const [opening, last] = [former[0], former.at(-1) ?? null];
  const closing = signAmendment(last, formatGapNote({ kind: 'replaced' }), deps);
  if (opening === undefined || closing === null) return [];
  await insertRecords(tx, [closing]);
  await retireRecords(tx, opening.incident);

  // Each record keeps the stored time of the one that it replaces, so that subscribers are not notified again.
  const chain = new NewChain(opening.incident, readStatement(closing).predicate.recordedAt, deps);
  await chain.addSteps(tx, start, opening.recordedAtMs);
  for (const record of former) {
    const decidedAt = readStatement(record).predicate.rounds.at(-1)?.closedAt ?? '';
    const isKept = {
      open: start.length === 0,
      update: Date.parse(decidedAt) <= keptUntilMs,
      resolve: end.length === 0,
      amend: false,
    };
    if (isKept[record.step]) chain.repeat(record);
  }
  await chain.addSteps(tx, updates, (last ?? opening).recordedAtMs);
  await chain.addSteps(tx, end, closing.recordedAtMs);
  for (const record of former) {
    const reason = carryReason(readStatement(record).predicate);
    const amended = reason ? signAmendment(chain.records.at(-1) ?? null, reason, deps) : null;
    if (amended === null) continue;
    chain.records.push(amended);
    await relinkCorrection(tx, record.digest, amended.digest);
  }
  await insertRecords(tx, chain.records);
  return [closing, ...chain.records];
}

/** What people wrote stays in the evidence. A closing becomes a note, since the new chain ends with a recovery. */
function carryReason(predicate: IncidentStatement['predicate']): string | undefined {
  const { amendment, resolvedAt, recordedAt } = predicate;
  const note = readGapNote(predicate);
  if (amendment === undefined || (note !== null && note.kind !== 'closed')) return undefined;
  if (resolvedAt !== recordedAt) return amendment.reason;
  return formatGapNote({ kind: 'closed', at: recordedAt, reason: amendment.reason });
}

class NewChain {
  readonly records: StoredRecord[] = [];
  readonly #incident: string;
  readonly #recordedAtMs: number;
  readonly #deps: SigningDeps;

  constructor(incident: string, recordedAt: string, deps: SigningDeps) {
    this.#incident = incident;
    this.#recordedAtMs = Date.parse(recordedAt);
    this.#deps = deps;
  }

  async addSteps(db: Queryable, steps: Episode['steps'], storedAtMs: number): Promise<void> {
    const { ring, network, signer } = this.#deps;
    const own = steps.map(({ scheduled, effect }) => ({
      scheduled,
      effect: { ...effect, incident: { ...effect.incident, id: this.#incident } },
    }));
    for (const proven of await loadSignedVotes(db, own)) {
      const previous = this.records.at(-1) ?? null;
      const input = { ...proven, previous, ring, network, recordedAtMs: this.#recordedAtMs };
      const recordedAtMs = Math.max(storedAtMs, proven.step.effect.at);
      this.records.push({ ...buildSignedRecord(input, signer), recordedAtMs });
    }
  }

  /** The same decision and votes, as the next link. */
  repeat(record: StoredRecord): void {
    const { ring, signer } = this.#deps;
    const statement = readStatement(record);
    const predicate = {
      ...statement.predicate,
      previous: this.records.at(-1)?.digest ?? null,
      openedAt: readStatement(this.records[0] ?? record).predicate.openedAt,
      recordedAt: formatTimestamp(this.#recordedAtMs),
      keyring: { version: ring.version, digest: ring.digest },
    };
    const { digest, envelope } = signRecord({ ...statement, predicate }, signer);
    this.records.push({ ...record, digest, envelope, stepNumber: this.records.length + 1 });
  }
}

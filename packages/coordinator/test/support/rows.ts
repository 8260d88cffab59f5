/** Fixtures for the store's tests: real signed batches, rounds and incidents. */
import {
  checkDigest,
  openBatch,
  sealBatch,
  signerFromSeed,
  type KeySource,
  jwkOf,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  formatTimestamp,
  makeUuid7,
  type Envelope,
  type MaintenanceWindow,
  type Result,
  type ResultV1,
  type SeenCheckpoint,
  type Uuid7,
  type Selector,
} from '@trustmonitor/protocol';
import { createHash, randomBytes } from 'node:crypto';
import type { Queryable, Database } from '../../src/platform/store/database.ts';
import { upsertWindow } from '../../src/history/maintenance/maintenance-table.ts';
import {
  insertOccurrence,
  insertStatement,
} from '../../src/history/maintenance/occurrences-table.ts';
import { insertRevisions } from '../../src/platform/store/revisions.ts';
import type { StoredIncident } from '../../src/platform/store/incidents.ts';
import type { LogEntry } from '../../src/platform/store/log.ts';
import type { BatchRow } from '../../src/platform/store/stored-batch.ts';
import type { ResultRow, StoredRound } from '../../src/platform/store/rounds/index.ts';
import { resultBy } from './hand-agent.ts';
import { MEMBERS, monitorOf } from './scheduled.ts';
import { lockClaims, followTeams } from '../../src/platform/teams/review.ts';
import { upsertTeam } from '../../src/platform/teams/teams-table.ts';

const NETWORK = 'test';
const signer = signerFromSeed(new Uint8Array(32).fill(9));

const keys: KeySource = {
  network: NETWORK,
  key: () => ({
    ...jwkOf(signer.publicKey),
    publicKey: signer.publicKey,
    role: 'agent-vote',
    agent: 'eu-1',
    region: 'eu',
    group: 'group-eu',
    operator: null,
    validFor: { start: '2020-01-01T00:00:00.000Z', end: null },
    revokedAtLogSize: null,
  }),
};

export const newId = (atMs = Date.now()): Uuid7 => makeUuid7(atMs, randomBytes(10));

/** A result of agent `eu-1` as the agent would make it. */
export function resultOf(changes: Partial<ResultV1> = {}): Result {
  const definition = monitorOf(changes.monitor ?? 'checkout').check;
  const job = {
    monitor: changes.monitor ?? 'checkout',
    round: changes.round ?? newId(),
    check: { digest: checkDigest(definition), definition },
  };
  return resultBy({ agent: 'eu-1', region: 'eu' }, job, changes);
}

let sealedBatches = 0;

export const batchOf = (...results: Result[]): { batch: BatchRow; rows: ResultRow[] } =>
  batchAfter(null, ...results);

/**
 * Seals and opens results as the agent and intake do, so the stored bytes are the signed ones.
 * `seen` is the agent's latest checkpoint.
 */
export function batchAfter(
  seen: SeenCheckpoint | null,
  ...results: Result[]
): { batch: BatchRow; rows: ResultRow[] } {
  sealedBatches += 1;
  const header = {
    network: NETWORK,
    agent: 'eu-1',
    seq: sealedBatches,
    prev: null,
    sealedAt: formatTimestamp(Date.now()),
    seen,
  };
  const opened = openBatch(sealBatch(header, results, signer).message, keys, nodeVerifier);
  return {
    batch: {
      digest: opened.digest,
      agent: 'eu-1',
      seq: sealedBatches,
      envelope: JSON.stringify(opened.envelope),
      leafHashes: opened.leaves.map(({ hash }) => hash),
    },
    rows: opened.leaves.map(({ result, text, index }) => ({
      result,
      leaf: text,
      batch: opened.digest,
      index,
      counted: true,
    })),
  };
}

export function roundRow(changes: Partial<StoredRound> = {}): StoredRound {
  const now = Date.now();
  return {
    id: newId(now),
    monitor: 'checkout',
    revision: 1,
    openedAtMs: now,
    closedAtMs: now + 10,
    verdict: 'down',
    required: 2,
    members: MEMBERS,
    votes: [{ region: 'eu', agent: 'eu-1', vote: 'down', slow: false }],
    ...changes,
  };
}

export function incidentRow(changes: Partial<StoredIncident> = {}): StoredIncident {
  return {
    id: newId(),
    monitor: 'checkout',
    kind: 'down',
    verdict: 'down',
    summary: {
      monitorName: 'Checkout',
      target: 'https://checkout.example/',
      regionsDown: ['eu'],
      regions: ['ap', 'eu', 'us'],
      reason: 'x',
    },
    openedAtMs: Date.now(),
    resolvedAtMs: null,
    ...changes,
  };
}

interface Maintained {
  readonly monitors: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  /** Defaults to a day before the start. */
  readonly recordedAtMs?: number;
  readonly uptime?: MaintenanceWindow['uptime'];
}

/** Inserts an announced maintenance occurrence with a placeholder envelope. */
export async function insertMaintenance(
  db: Queryable,
  { monitors, fromMs, toMs, recordedAtMs = fromMs - 86_400_000, uptime = 'excluded' }: Maintained,
): Promise<void> {
  const id = newId(recordedAtMs);
  const window = `w-${id}`;
  const [from, until] = [formatTimestamp(fromMs), formatTimestamp(toMs)];
  const definition: MaintenanceWindow = {
    id: window,
    selector: { monitors: [...monitors] },
    reason: 'a test',
    uptime,
    schedule: { type: 'once', from, until },
  };
  await upsertWindow(db, { definition, owner: null, claim: null }, toMs);
  const times = { startsAtMs: fromMs, endsAtMs: toMs };
  await insertOccurrence(db, { id, window, definition, claim: null, monitors, ...times });
  const envelope = { payloadType: 'none', payload: '', signatures: [] } as unknown as Envelope;
  const digest = createHash('sha256').update(id).digest('hex');
  await insertStatement(db, { digest, occurrence: id, step: 'plan', envelope, recordedAtMs });
}

/** Writes revision 1 of a monitor. */
export async function insertMonitor(
  db: Queryable,
  id: string,
  settings: Record<string, unknown> = {},
): Promise<void> {
  const definition = monitorOf(id, settings);
  await insertRevisions(db, [
    { definition, revision: 1, checkDigest: checkDigest(definition.check), sealedSecrets: {} },
  ]);
}

/** Entries at any index, without the tree. */
export async function insertLogEntries(db: Queryable, entries: readonly LogEntry[]): Promise<void> {
  for (const { index, kind, digest, body } of entries) {
    await db.query(
      `insert into log_entry (idx, kind, digest, body, agent)
       values ($1, $2, $3, $4, (select agent from batch where digest = $3))`,
      [index, kind, Buffer.from(digest, 'hex'), body],
    );
  }
}

export const insertTeam = (database: Database, id: string, selector: Selector) =>
  database.transaction(async (tx) => {
    await lockClaims(tx);
    await upsertTeam(tx, { id, name: id, selector, channels: [] });
    await followTeams(tx);
  });

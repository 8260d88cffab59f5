/**
 * An independent audit of a whole log: everything that the newest cosigned checkpoint commits to
 * is downloaded and recomputed. Only the pinned root is trusted.
 *
 *     key rings -- verified? --> checkpoint -- parsed? --> leaves, one bundle at a time
 *        | no                       | no                     | one is not served
 *        +--------------------------+------------------------+--> the checks so far
 *
 * A failed check does not stop the remaining ones: the report lists every fault.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  cosignatureTime,
  formatNote,
  keyIdOf,
  meetsQuorum,
  parseCheckpoint,
  parseNote,
  requireLogSignature,
  witnessedByMs,
  type Checkpoint,
  type SignedNote,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { RootFile } from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { findLostIncidents, lostIncidents } from '../log/lost.ts';
import { logKeyOf, trustedRing } from '../log/trust.ts';
import { Documents } from './documents.ts';
import { readLaterLeaves } from './later-leaves.ts';
import { parseLeaf, splitBundle } from './leaf.ts';
import { OneMonitor } from './one-monitor.ts';
import { Findings, type AuditReport } from './report.ts';
import { refused } from './signed.ts';
import {
  CompactRange,
  computeTree,
  firstDifference,
  leafHash,
  tilePath,
  type ComputedTile,
} from './tree.ts';

/** An agent sends a batch again within seconds, and a quiet log gets a checkpoint every ten. */
const IN_FLIGHT = { tries: 30, everyMs: 1_000 };

type Noted = Checkpoint & { readonly note: SignedNote };

/** Throws transport errors, and `not_found` until the log has a cosigned checkpoint. */
export async function auditLog(
  client: LogClient,
  root: RootFile,
  progress: (leaves: number, size: number) => void,
  monitor?: string,
): Promise<AuditReport> {
  const findings = new Findings();
  const head = await auditHead(client, root, findings);
  if (head === null) return { passed: false, origin: null, size: null, checks: findings.list() };
  const { ring, checkpoint } = head;
  // Fetched after the checkpoint, so that it is at least as recent.
  const one =
    monitor === undefined
      ? null
      : new OneMonitor(monitor, await client.monitorLog(monitor), ring, findings);
  const documents = one ?? new Documents(client, ring, findings);
  const range = await auditTree(checkpoint, client, documents, findings, progress);
  if (range !== null) {
    if (documents instanceof Documents)
      await awaitBatches(documents, range, client, ring, findings);
    documents.finish();
  }
  const checks = findings.list();
  const { origin, size, note } = checkpoint;
  const gaps = await Promise.all(
    (ring.document.gaps ?? []).map(async (gap) => ({
      ...gap,
      incidents:
        monitor === undefined
          ? await lostIncidents(client, gap.records)
          : await findLostIncidents(client, monitor, gap.records),
    })),
  );
  const passed = checks.every(({ ok }) => ok);
  const report = { passed, origin, size, checks, ...(gaps.length > 0 && { gaps }) };
  if (one === null || !report.passed) return report;
  const asOf = new Date(witnessedByMs(formatNote(note), ring, ring, nodeVerifier) ?? 0);
  const recovered = gaps
    .flatMap((gap) => gap.incidents.flatMap(({ incident }) => incident ?? []))
    .filter(({ id }) => one.incidents.every(({ incident }) => incident !== id))
    .map(({ id, openedAt, resolvedAt }) => ({ incident: id, openedAt, resolvedAt }));
  const incidents = [...one.incidents, ...recovered].toSorted((a, b) =>
    a.openedAt.localeCompare(b.openedAt),
  );
  return { ...report, monitor: { asOf: asOf.toISOString(), incidents } };
}

async function auditHead(
  client: LogClient,
  root: RootFile,
  findings: Findings,
): Promise<{ readonly ring: TrustedKeyRing; readonly checkpoint: Noted } | null> {
  const envelopes = await client.keyRings();
  const ring = findings.attempt('keyring.chain', () => trustedRing(envelopes, root));
  if (ring === null) return null;
  findings.done('keyring.chain', `${ring.network}: version ${ring.version} from the pinned root`);
  const checkpoint = auditCheckpoint(await client.checkpoint(), ring, findings);
  return checkpoint && { ring, checkpoint };
}

export function auditCheckpoint(
  text: string,
  ring: TrustedKeyRing,
  findings: Findings,
): Noted | null {
  const checkpoint = findings.attempt('log.signature', () => openCheckpoint(text));
  if (checkpoint === null) return null;
  checkSignature(checkpoint, ring, findings);
  checkWitnesses(checkpoint, ring, findings);
  return checkpoint;
}

/** A checkpoint can fall between a batch and one that has overtaken it. */
async function awaitBatches(
  documents: Documents,
  range: CompactRange,
  client: LogClient,
  ring: TrustedKeyRing,
  findings: Findings,
): Promise<void> {
  for (let tries = 0; tries < IN_FLIGHT.tries && documents.awaitsBatches; tries++) {
    if (tries > 0) await sleep(IN_FLIGHT.everyMs);
    const own = new Findings();
    const later = auditCheckpoint(await client.checkpoint(), ring, own);
    if (later === null || own.list().some(({ ok }) => !ok)) continue;
    await documents.takeLater(await readLaterLeaves(range, later, client, findings));
  }
}

function openCheckpoint(text: string): Noted {
  const note = parseNote(text);
  return { ...parseCheckpoint(note.text), note };
}

function checkSignature({ note, origin, size }: Noted, ring: TrustedKeyRing, findings: Findings) {
  findings.attempt('log.signature', () => {
    const key = logKeyOf(ring, origin);
    if (key === null) throw refused(`the key rings name no log ${origin}`);
    requireLogSignature(note, key, nodeVerifier);
  });
  findings.done('log.signature', `${origin} signed the tree of ${size} leaves`);
}

/** Ignores witnesses that were revoked before this size. */
function checkWitnesses({ note, size }: Noted, ring: TrustedKeyRing, findings: Findings): void {
  const cosigned = findings.attempt('witness.policy', () => {
    const { policy } = ring;
    if (policy === null) throw refused('the newest key ring names no log');
    const names = policy.witnesses.flatMap(({ name, key }) => {
      const revokedAt = ring.find(keyIdOf(key.publicKey))?.revokedAtLogSize ?? null;
      const counts = revokedAt === null || size <= revokedAt;
      return counts && cosignatureTime(note, key, nodeVerifier) !== null ? [name] : [];
    });
    if (meetsQuorum(policy, new Set(names))) return names;
    throw refused(
      `cosigned by ${names.join(', ') || 'no witness'}: not what ` +
        `"quorum ${policy.quorum?.name ?? 'none'}" asks for`,
    );
  });
  findings.done('witness.policy', `cosigned by ${cosigned?.join(', ') ?? ''}`);
}

/** A bundle of leaves is missing, so the tree cannot be computed. */
class NotServed extends Error {}

/** Streams all leaves once, from left to right. Returns null if some are missing. */
async function auditTree(
  { size, root }: Checkpoint,
  client: LogClient,
  documents: Documents | OneMonitor,
  findings: Findings,
  progress: (leaves: number, size: number) => void,
): Promise<CompactRange | null> {
  const range = new CompactRange();
  let tiles = 0;

  async function readLeaves(start: number, count: number): Promise<Uint8Array[]> {
    const path = tilePath('entries', start / 256, count);
    const bundle = await client.tile(path);
    if (bundle === null) throw new NotServed(`${path} is not served: leaves are missing`);
    const bodies = findings.attempt('log.entries', () => splitBundle(bundle), `${path}: `);
    if (bodies?.length !== count) {
      throw new NotServed(`${path} has ${bodies?.length ?? 'no'} leaves, not ${count}`);
    }
    const leaves = bodies.flatMap((body, i) => {
      const index = start + i;
      const where = `leaf ${index}: `;
      return findings.attempt('log.leaves', () => parseLeaf(index, body), where) ?? [];
    });
    await documents.take(leaves);
    progress(start + count, size);
    const hashes = bodies.map(leafHash);
    for (const hash of hashes) range.add(hash);
    return hashes;
  }

  async function compareTile({ path, hashes }: ComputedTile): Promise<void> {
    tiles += 1;
    const stored = await client.tile(path);
    if (stored === null) {
      findings.fault('log.tiles', `${path} is not served`);
      return;
    }
    const at = firstDifference(stored, hashes);
    if (at !== null) {
      findings.fault('log.tiles', `hash ${at} of ${path} is not what the leaves make`);
    }
  }

  let computed: Uint8Array;
  try {
    computed = await computeTree(size, { leaves: readLeaves, tile: compareTile });
  } catch (error) {
    if (!(error instanceof NotServed)) throw error;
    findings.fault('log.entries', error.message);
    return null;
  }
  if (firstDifference(root, computed) !== null) {
    findings.fault(
      'log.root',
      `the checkpoint says ${base64(root)}, its leaves ${base64(computed)}`,
    );
  }
  findings.done('log.entries', `${size} leaves`);
  findings.done('log.root', base64(root));
  findings.done('log.tiles', `${tiles} tiles`);
  findings.done('log.leaves', `${size} entries of signed documents`);
  return range;
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

/** Proofs from the stored tiles: no tree is ever recomputed. */
import {
  encodeHex,
  formatTlogProof,
  planConsistency,
  planInclusion,
  signedUnder,
  tilePath,
  encodeBase64,
  type ProofPlan,
  type WitnessPolicy,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type LogPlace, type WitnessRequest } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectCosignedPlaces } from '../../../platform/store/checkpoints.ts';
import { selectLogIndexes, selectAgentBatchIndexes } from '../../../platform/store/log.ts';
import { type TileReads, loadTiles } from './tile-cache.ts';
import { together } from '../../../platform/store/ask-together.ts';

const { sha256 } = nodeVerifier;

/**
 * Audit paths of these leaves in the tree of `size` leaves. Each tile is read and hashed once:
 * nearly all paths share the latest, partial tile.
 */
export async function inclusionPaths(
  db: Queryable,
  indexes: readonly number[],
  size: number,
  reads?: TileReads,
): Promise<Uint8Array[][]> {
  const plans = indexes.map((index) => planInclusion(index, size, sha256));
  return buildProofs(db, plans, reads);
}

/** Proof that the tree of `oldSize` leaves is a prefix of the tree of `size`. */
export async function consistencyPath(
  db: Queryable,
  oldSize: number,
  size: number,
  reads?: TileReads,
): Promise<Uint8Array[]> {
  const [path] = await buildProofs(db, [planConsistency(oldSize, size, sha256)], reads);
  return path ?? [];
}

async function buildProofs(
  db: Queryable,
  plans: readonly ProofPlan[],
  reads?: TileReads,
): Promise<Uint8Array[][]> {
  const tiles = plans.flatMap((plan) => plan.tiles.map((tile) => [tilePath(tile), tile] as const));
  const tileAt = await loadTiles(db, [...new Map(tiles).values()], reads);
  return plans.map((plan) => plan.build(tileAt));
}

/** Places of logged payloads in the tree of `size` leaves, in the order of the digests. */
export async function placesOf(
  db: Queryable,
  digests: readonly string[],
  size: number,
): Promise<LogPlace[]> {
  if (digests.length === 0) return [];
  const indexes = await selectLogIndexes(db, digests);
  const places = digests.map((digest) => {
    const index = indexes.get(digest);
    if (index === undefined) throw new TrustMonitorError('internal', `${digest} is not logged`);
    return index;
  });
  const paths = await inclusionPaths(db, places, size);
  return places.map((index, i) => ({
    index,
    path: (paths[i] ?? []).map((hash) => encodeHex(hash)),
  }));
}

/**
 * A c2sp.org/tlog-proof against the first cosigned checkpoint that covers the payload, with the
 * signatures that `policy` accepts. Null until such a checkpoint exists.
 */
export async function tlogProofOf(
  db: Queryable,
  digest: string,
  policy: WitnessPolicy | null,
): Promise<string | null> {
  const place = (await selectCosignedPlaces(db, [digest])).get(digest);
  if (place === undefined) throw new TrustMonitorError('internal', `${digest} is not logged`);
  const { index, checkpoint } = place;
  if (checkpoint === null) return null;
  const [path = []] = await inclusionPaths(db, [index], checkpoint.size);
  const { cosigned } = checkpoint;
  const note = policy === null ? cosigned : signedUnder(cosigned, policy);
  return formatTlogProof({ index, path, checkpoint: note });
}

/** The most that a request to a witness may hold. */
export const MAX_PROOFS = 4_096;
/** Of those that it did not ask for. */
const MAX_UNASKED = 1_024;
/** Leaves room for the rest of the request within the broker's limit of 1 MiB. */
const PROOFS_BYTES = 1_000_000;
/** In JSON: a proof without its path, and each hash of that. */
const PROOF_BYTES = 120;
const HASH_BYTES = 47;

/**
 * Inclusion proofs of an agent's own batches, which it requires before it cosigns: first those that it has reported
 * `missing`, then those from leaf `from` on, as far as one message takes them. Skips batches that are not in the tree of
 * `size` leaves.
 */
export async function batchProofsFor(
  db: Queryable,
  agent: string,
  { from, size }: { readonly from: number; readonly size: number },
  missing: readonly string[],
  reads?: TileReads,
): Promise<WitnessRequest['batches']> {
  const depth = Math.ceil(Math.log2(size + 1));
  const room = Math.min(MAX_PROOFS, Math.floor(PROOFS_BYTES / (PROOF_BYTES + depth * HASH_BYTES)));
  const found = missing.length === 0 ? null : await selectLogIndexes(db, missing);
  const asked = missing.flatMap((digest) => {
    const index = found?.get(digest) ?? size;
    return index < size ? { digest, index } : [];
  });
  const added = await selectAgentBatchIndexes(together(db), agent, from, size, MAX_UNASKED);
  const others = added.filter(({ digest }) => found?.has(digest) !== true);
  return prove(db, [...asked, ...others].slice(0, room), size, reads);
}

async function prove(
  db: Queryable,
  batches: readonly { readonly digest: string; readonly index: number }[],
  size: number,
  reads?: TileReads,
): Promise<WitnessRequest['batches']> {
  const indexes = batches.map(({ index }) => index);
  const paths = await inclusionPaths(db, indexes, size, reads);
  return batches.map(({ digest, index }, i) => ({
    batch: digest,
    index,
    path: (paths[i] ?? []).map((hash) => encodeBase64(hash)),
  }));
}

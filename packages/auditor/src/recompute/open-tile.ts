/** Verifies the batches of one tile against their leaves, their agents' keys and the hashes of their results. */
import { hash } from 'node:crypto';
import { treeHead, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { Batch, Envelope, isTrustMonitorError, parserOf } from '@trustmonitor/protocol';
import { PAYLOAD_TYPES } from '@trustmonitor/protocol';
import { parseLeaf, type LoggedLeaf } from '../audit/leaf.ts';
import { openSigned } from '../audit/signed.ts';
import type { Voter } from './voters.ts';

export interface TileLine {
  readonly index: number;
  readonly body: Buffer;
  /** Both are empty unless the leaf is a stored batch. */
  readonly envelope: string;
  readonly hashes: string;
}

export interface ShownBatch extends Pick<Batch, 'seq' | 'prev'> {
  readonly digest: string;
  readonly sealedAtMs: number;
  /** Of its results, 32 bytes each. */
  readonly hashes: Buffer;
}

export interface LoggedBatch {
  readonly index: number;
  readonly voter: Voter;
  /** Null unless the server shows it as it was signed. */
  readonly shown: ShownBatch | null;
}

export const HASH_BYTES = 32;

const envelopeParser = parserOf(Envelope, 'message.malformed');
const batchParser = parserOf(Batch, 'message.malformed');

/**
 * A batch names the digest of the one before it, so a signature also proves the earlier links of its chain. Going
 * backwards, a tile takes one verification for each agent. One for each batch would double the time of an audit.
 */
export function openTile(
  lines: readonly TileLine[],
  voters: ReadonlyMap<string, Voter>,
  ring: TrustedKeyRing,
): LoggedBatch[] {
  const proven = new Map<string | null, Voter>();
  const batches: LoggedBatch[] = [];
  for (const line of lines.toReversed()) {
    const leaf = parseLeaf(line.index, line.body);
    const voter = voters.get(leaf.signatures[0]?.publicKey ?? '');
    if (voter === undefined || leaf.index >= (voter.revokedAtLogSize ?? Infinity)) continue;
    const shown = openBatch(line, leaf, proven.get(leaf.digest) === voter, ring);
    if (shown !== null) proven.set(shown.prev, voter);
    batches.push({ index: leaf.index, voter, shown });
  }
  return batches.toReversed();
}

function openBatch(
  line: TileLine,
  leaf: LoggedLeaf,
  isProven: boolean,
  ring: TrustedKeyRing,
): ShownBatch | null {
  if (line.envelope === '') return null;
  try {
    const envelope = envelopeParser.parse(JSON.parse(line.envelope), 'the envelope');
    const payload = Buffer.from(envelope.payload, 'base64');
    const digest = hash('sha256', payload);
    if (envelope.payloadType !== PAYLOAD_TYPES.batch || digest !== leaf.digest) return null;
    if (!isProven) openSigned(leaf, envelope, 'agent-vote', ring);
    const batch = batchParser.parse(JSON.parse(payload.toString()), 'the batch');
    const hashes = Buffer.from(line.hashes, 'hex');
    const sealedAtMs = Date.parse(batch.sealedAt);
    if (Number.isNaN(sealedAtMs) || !areHashesOf(batch, hashes)) return null;
    return { seq: batch.seq, prev: batch.prev, digest, sealedAtMs, hashes };
  } catch (error) {
    if (isTrustMonitorError(error) || error instanceof SyntaxError) return null;
    throw error;
  }
}

function areHashesOf({ size, root }: Batch, hashes: Buffer): boolean {
  if (hashes.length !== size * HASH_BYTES) return false;
  const leaves: Uint8Array[] = [];
  for (let at = 0; at < hashes.length; at += HASH_BYTES)
    leaves.push(hashes.subarray(at, at + HASH_BYTES));
  return Buffer.from(root, 'hex').equals(treeHead(leaves, nodeVerifier.sha256));
}

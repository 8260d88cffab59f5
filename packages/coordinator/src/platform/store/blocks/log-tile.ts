/**
 * Packs 256 log leaves and their batches into two frames (`frame.ts`). Leaves are kept permanently,
 * batches for the retention period.
 *
 *     leaves   their JSON texts, via `columns.ts`: a digest and a signature remain of each
 *     batches  three JSON texts each: sender, envelope and payload; then all leaf hashes as bytes
 *
 * Derivable values are abbreviated: `#` is the envelope's payload, `!` its signature (stored in the
 * leaf), `%` the tree head over the leaf hashes, and `@7` the digest of leaf 7's document, usually
 * the previous batch in the agent's chain.
 *
 * The leaf hashes of a batch are kept although its results determine them. Its results are packed by monitor, so
 * without the hashes one monitor's evidence would need the blocks of every other monitor in the batch.
 */
import { decodeBase64, decodeUtf8, encodeHex, treeHead } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { Envelope } from '@trustmonitor/protocol';
import type { BatchRow } from '../stored-batch.ts';
import { fromColumns, toColumns, type Shorthand } from './columns.ts';
import { frame, packColumns, unframe, unpackColumns } from './frame.ts';

export interface TileBatch extends BatchRow {
  /** Index of the batch's leaf in the tile. */
  readonly place: number;
  readonly receivedAtMs: number;
}

const HASH_BYTES = 32;
/** A separator that cannot occur in JSON text. */
const BETWEEN = '\u0001';

export const packLeaves = (bodies: readonly string[]): Promise<Buffer> =>
  packColumns((bits) => toColumns(bodies, [], bits));

export async function unpackLeaves(packed: Buffer): Promise<string[]> {
  const { text, bits } = await unpackColumns(packed);
  return fromColumns(text, [], bits);
}

/** Hex digest of the payload that a leaf refers to. */
export function digestOfLeaf(body: Uint8Array): string {
  const { payloadHash } = (JSON.parse(decodeUtf8(body)) as LeafBody).spec.dsseV002;
  return encodeHex(decodeBase64(payloadHash.digest));
}

/** It ends with the number of its leaf hashes. In a frame without bytes, the hashes themselves are there. */
type Head = [
  place: number,
  agent: string,
  seq: number,
  receivedAtMs: number,
  hashes: number | readonly string[],
];

/** `bodies`: all leaves of the tile. */
export function packBatches(
  bodies: readonly string[],
  batches: readonly TileBatch[],
): Promise<Buffer> {
  const said = saidBy(bodies);
  const heads = batches.map(({ place, agent, seq, receivedAtMs, leafHashes }) =>
    JSON.stringify([place, agent, seq, receivedAtMs, leafHashes.length] satisfies Head),
  );
  const payloads = batches.map(({ envelope }) =>
    decodeUtf8(decodeBase64((JSON.parse(envelope) as Envelope).payload)),
  );
  const texts = [
    toColumns(heads, []),
    toColumns(
      payloads,
      batches.map(({ leafHashes }) => said.inPayload(leafHashes)),
    ),
    toColumns(
      batches.map(({ envelope }) => envelope),
      batches.map(({ place }, i) => said.inEnvelope(place, payloads[i] ?? '')),
    ),
  ];
  const hashes = batches.map(({ leafHashes }) => Buffer.from(leafHashes.join(''), 'hex'));
  return frame(texts.join(BETWEEN), Buffer.concat(hashes));
}

export async function unpackBatches(
  bodies: readonly string[],
  packed: Buffer,
): Promise<TileBatch[]> {
  const said = saidBy(bodies);
  const { text, bytes = Buffer.alloc(0) } = await unframe(packed);
  const [headColumns = '', payloadColumns = '', envelopeColumns = ''] = text.split(BETWEEN);
  let at = 0;
  const nextHash = (): string => bytes.toString('hex', at, (at += HASH_BYTES));
  const heads = fromColumns(headColumns, []).map((head) => {
    const [place, agent, seq, receivedAtMs, hashes] = JSON.parse(head) as Head;
    const leafHashes =
      typeof hashes === 'number' ? Array.from({ length: hashes }, nextHash) : hashes;
    return { place, agent, seq, receivedAtMs, leafHashes };
  });
  const payloads = fromColumns(
    payloadColumns,
    heads.map(({ leafHashes }) => said.inPayload(leafHashes)),
  );
  const envelopes = fromColumns(
    envelopeColumns,
    heads.map(({ place }, i) => said.inEnvelope(place, payloads[i] ?? '')),
  );
  return heads.map((head, i) => ({
    ...head,
    digest: said.digests[head.place] ?? '',
    envelope: envelopes[i] ?? '',
  }));
}

interface Said {
  /** Hex digest of each leaf's payload. */
  readonly digests: readonly string[];
  inPayload(leafHashes: readonly string[]): Shorthand;
  inEnvelope(place: number, payload: string): Shorthand;
}

/** The batch fields that can be derived from a tile's leaves (see `logLeafOf`). */
function saidBy(bodies: readonly string[]): Said {
  const leaves = bodies.map((body) => (JSON.parse(body) as LeafBody).spec.dsseV002);
  const digests = leaves.map(({ payloadHash }) =>
    Buffer.from(payloadHash.digest, 'base64').toString('hex'),
  );
  const places = new Map(digests.map((digest, place) => [`"${digest}"`, place]));
  return {
    digests,
    inPayload: (leafHashes) => {
      const hashes = leafHashes.map((hash) => Buffer.from(hash, 'hex'));
      const head = `"${Buffer.from(treeHead(hashes, nodeVerifier.sha256)).toString('hex')}"`;
      return {
        shorten: (value) => {
          const place = places.get(value);
          return value === head ? '%' : place === undefined ? value : `@${place}`;
        },
        restore: (written) => {
          if (written === '%') return head;
          return written.startsWith('@') ? `"${digests[Number(written.slice(1))] ?? ''}"` : written;
        },
      };
    },
    inEnvelope: (place, payload) => {
      const inBase64 = `"${Buffer.from(payload).toString('base64')}"`;
      const signature = `"${leaves[place]?.signatures[0]?.content ?? ''}"`;
      return {
        shorten: (value) => (value === inBase64 ? '#' : value === signature ? '!' : value),
        restore: (written) => (written === '#' ? inBase64 : written === '!' ? signature : written),
      };
    },
  };
}

interface LeafBody {
  readonly spec: {
    readonly dsseV002: {
      readonly payloadHash: { readonly digest: string };
      readonly signatures: readonly { readonly content: string }[];
    };
  };
}

/** Reads a signed record for display, without verifying it. */
import type { IncidentDetail, IncidentPredicate, IncidentStatement } from '@trustmonitor/protocol';
import { asError } from './errors.ts';
import { shortDigest } from './words.ts';

export interface ReadRecord extends Pick<
  IncidentDetail['records'][number],
  'digest' | 'step' | 'recordedAt' | 'log'
> {
  readonly predicate: IncidentPredicate;
}

/** Throws an error that names an unreadable record. */
export function readRecords({ records }: Pick<IncidentDetail, 'records'>): ReadRecord[] {
  return records.map(({ digest, step, recordedAt, envelope, log }, i) => {
    try {
      const { predicate } = JSON.parse(textOf(envelope.payload)) as Partial<IncidentStatement>;
      if (predicate === undefined) throw new Error('it has no predicate');
      return { digest, step, recordedAt, predicate, log };
    } catch (cause) {
      const which = `record ${i + 1} of ${records.length} (${step}, sha256 ${shortDigest(digest)})`;
      throw new Error(`The payload of ${which} cannot be read: ${asError(cause).message}`, {
        cause,
      });
    }
  });
}

/** Base64 of UTF-8. */
export function textOf(base64: string): string {
  const raw = Uint8Array.from(atob(base64), (char) => char.codePointAt(0) ?? 0);
  return new TextDecoder().decode(raw);
}

export interface Cosignature {
  readonly witness: string;
  readonly atMs: number;
}

/** A log checkpoint and its cosignatures. */
export interface Head {
  readonly origin: string;
  readonly size: number;
  /** Base64. */
  readonly root: string;
  readonly cosignatures: readonly Cosignature[];
}

/** A cosignature is 4 bytes of key id, 8 bytes of seconds and 64 of signature (C2SP tlog-cosignature). */
const COSIGNATURE_BYTES = 76;

/** Parses a signed note (C2SP tlog-checkpoint). Throws an error that names the invalid line. */
export function readCheckpoint(note: string): Head {
  const [origin = '', size = '', root = '', ...lines] = note.split('\n');
  if (!/^\d{1,15}$/.test(size)) {
    throw new Error('The checkpoint cannot be read: line 2 is not a tree size.');
  }
  const cosignatures = lines.flatMap((line, i) => {
    const [, witness = '', signature = ''] = /^— (\S+) (\S+)$/.exec(line) ?? [];
    const atMs = witness === '' ? null : cosignedAt(signature, `line ${i + 4}, by ${witness},`);
    return atMs === null ? [] : [{ witness, atMs }];
  });
  return { origin, size: Number(size), root, cosignatures };
}

/** Null if it is not a cosignature, such as the log's own signature. */
function cosignedAt(base64: string, where: string): number | null {
  let raw: string;
  try {
    raw = atob(base64);
  } catch (cause) {
    throw new Error(`The checkpoint cannot be read: ${where} is not base64.`, { cause });
  }
  if (raw.length !== COSIGNATURE_BYTES) return null;
  let seconds = 0;
  for (let i = 4; i < 12; i++) seconds = seconds * 256 + (raw.codePointAt(i) ?? 0);
  return seconds * 1_000;
}

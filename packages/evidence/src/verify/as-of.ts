/** The time up to which a file reflects the log. */
import { formatTimestamp, parseTimestamp, type IncidentPredicate } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { parseTlogProof } from '../log/proof.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { readCheckpoint } from './log-inclusion.ts';
import { witnessedByMs } from './report-maintenance.ts';
import type { AsOf, VerifyOptions } from './checklist.ts';

/**
 * The checkpoint over the newest statement, and when witnesses saw it. Anybody can prove an old record under
 * today's checkpoint from the public tiles, so only a checkpoint of the statement's own time counts.
 */
export function asOfFile(
  { tlogProof }: { readonly tlogProof: string | null },
  { recordedAt, keyring }: Pick<IncidentPredicate, 'recordedAt' | 'keyring'>,
  newest: TrustedKeyRing,
  { verifier, insecureIgnoreWitnesses = false }: VerifyOptions,
): AsOf {
  const signed = { at: recordedAt, checkpoint: null };
  const ring = newest.at(keyring.version);
  if (tlogProof === null || ring === undefined || insecureIgnoreWitnesses) return signed;
  const note = parseTlogProof(tlogProof).checkpoint;
  const seenMs = witnessedByMs(note, ring, newest, verifier);
  const signedMs = parseTimestamp(recordedAt);
  if (seenMs === null || seenMs > signedMs + MAX_CLOCK_SKEW_MS) return signed;
  // Cosignatures have whole seconds.
  return { at: formatTimestamp(Math.max(seenMs, signedMs)), checkpoint: readCheckpoint(note).size };
}

/** For example `checkpoint 649`. */
export const sourceOfAsOf = ({ checkpoint }: AsOf): string =>
  checkpoint === null ? 'when it was signed' : `checkpoint ${checkpoint}`;

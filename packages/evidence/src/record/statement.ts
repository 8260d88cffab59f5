/** Signs and parses the coordinator's in-toto statements. */
import { IncidentStatement, PAYLOAD_TYPES, parserOf, type Envelope } from '@trustmonitor/protocol';
import { canonicalBytes, parseCanonical } from '../canonical.ts';
import { digestOf, type Sha256 } from '../digest.ts';
import { signEnvelope } from '../dsse.ts';
import type { Signer } from '../ed25519/types.ts';
import { MAX_DEPTH, MAX_RECORD_BYTES } from '../limits.ts';

const limits = { maxBytes: MAX_RECORD_BYTES, maxDepth: MAX_DEPTH };

export interface Signed {
  readonly envelope: Envelope;
  /** SHA-256 of the signed payload. */
  readonly digest: string;
}

export interface SignedRecord extends Signed {
  readonly payload: Uint8Array;
}

const signPayload = (payload: Uint8Array, signer: Signer, hash?: Sha256): Signed => ({
  envelope: signEnvelope(PAYLOAD_TYPES.record, payload, signer),
  digest: digestOf(payload, hash),
});

export const signStatement = (statement: object, signer: Signer, hash?: Sha256): Signed =>
  signPayload(canonicalBytes(statement), signer, hash);

export function signRecord(
  statement: IncidentStatement,
  signer: Signer,
  hash?: Sha256,
): SignedRecord {
  const payload = canonicalBytes(statement);
  return { ...signPayload(payload, signer, hash), payload };
}

/** A parser for signed payloads. It throws `message.malformed`, also for another type of statement. */
export function statementParser<S extends object>(schema: S, what: string) {
  const parser = parserOf(schema, 'message.malformed');
  return (payload: Uint8Array) => parser.parse(parseCanonical(payload, limits, what), what);
}

export const parseStatement = statementParser(IncidentStatement, 'the record');

/** The declared predicate type; nothing is validated. */
export function predicateTypeOf(payload: Uint8Array): unknown {
  const value = parseCanonical(payload, limits, 'the statement');
  const isTyped = typeof value === 'object' && value !== null && 'predicateType' in value;
  return isTyped ? value.predicateType : null;
}

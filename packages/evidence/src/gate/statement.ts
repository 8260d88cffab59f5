/** Signs and parses gate decisions. */
import {
  GATE_PREDICATE_TYPE,
  GateStatement,
  STATEMENT_TYPE,
  type GateFacts,
  type GatePredicate,
} from '@trustmonitor/protocol';
import { canonicalBytes } from '../canonical.ts';
import { digestOf, sha256, type Sha256 } from '../digest.ts';
import type { Signer } from '../ed25519/types.ts';
import { malformed } from '../errors.ts';
import { statementParser, signStatement, type Signed } from '../record/statement.ts';

const parse = statementParser(GateStatement, 'the decision');

/** Throws `message.malformed`, also if the subject does not match the facts, or the reasons contradict the outcome. */
export function parseGateStatement(payload: Uint8Array, hash: Sha256 = sha256): GateStatement {
  const statement = parse(payload);
  const { subject, predicate } = statement;
  const { facts, outcome, reasons } = predicate;
  if (subject[0]?.name !== facts.service || subject[0].digest.sha256 !== factsDigest(facts, hash)) {
    throw malformed('the subject of the decision is not its facts');
  }
  if ((outcome === 'allowed') !== (reasons.length === 0)) {
    throw malformed(`the decision is ${outcome}, with ${reasons.length} reasons against it`);
  }
  return statement;
}

export function signGate(predicate: GatePredicate, signer: Signer, hash: Sha256 = sha256): Signed {
  const { facts } = predicate;
  const statement: GateStatement = {
    _type: STATEMENT_TYPE,
    subject: [{ name: facts.service, digest: { sha256: factsDigest(facts, hash) } }],
    predicateType: GATE_PREDICATE_TYPE,
    predicate,
  };
  return signStatement(statement, signer, hash);
}

const factsDigest = (facts: GateFacts, hash: Sha256): string =>
  digestOf(canonicalBytes(facts), hash);

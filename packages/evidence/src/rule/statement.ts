/** Signs and parses the rule of a monitor revision. */
import {
  RULE_PREDICATE_TYPE,
  RuleStatement,
  STATEMENT_TYPE,
  subjectNameOf,
  type CheckDefinition,
  type IncidentStatement,
  type RulePredicate,
} from '@trustmonitor/protocol';
import { canonicalText } from '../canonical.ts';
import { checkDigest } from '../digest.ts';
import type { Signer } from '../ed25519/types.ts';
import { statementParser, signStatement, type Signed } from '../record/statement.ts';

export const parseRule = statementParser(RuleStatement, 'the rule');

export function signRule(predicate: RulePredicate, check: CheckDefinition, signer: Signer): Signed {
  const statement: RuleStatement = {
    _type: STATEMENT_TYPE,
    subject: [{ name: subjectNameOf(check), digest: { sha256: checkDigest(check) } }],
    predicateType: RULE_PREDICATE_TYPE,
    predicate,
  };
  return signStatement(statement, signer);
}

/** What a record must have in common with the rule of its revision, as text to compare. */
export function termsOf({ subject, predicate }: RuleStatement | IncidentStatement): string {
  const { network, monitor, revision, policy } = predicate;
  return canonicalText({ subject, network, monitor, revision, policy });
}

/** Signs and parses maintenance announcements. */
import {
  MAINTENANCE_PREDICATE_TYPE,
  MaintenanceStatement,
  STATEMENT_TYPE,
  type MaintenancePredicate,
} from '@trustmonitor/protocol';
import { digestOf, sha256, type Sha256 } from '../digest.ts';
import type { Signer } from '../ed25519/types.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { statementParser, signStatement, type Signed } from '../record/statement.ts';

export const parseMaintenance = statementParser(MaintenanceStatement, 'the announcement');

export function signMaintenance(
  predicate: MaintenancePredicate,
  signer: Signer,
  hash: Sha256 = sha256,
): Signed {
  const statement: MaintenanceStatement = {
    _type: STATEMENT_TYPE,
    subject: [{ name: predicate.window, digest: { sha256: occurrenceDigest(predicate, hash) } }],
    predicateType: MAINTENANCE_PREDICATE_TYPE,
    predicate,
  };
  return signStatement(statement, signer, hash);
}

/** The subject: the same in the plan of an occurrence and in its end. */
export function occurrenceDigest(
  { occurrence }: Pick<MaintenancePredicate, 'occurrence'>,
  hash: Sha256,
): string {
  return digestOf(encodeUtf8(occurrence), hash);
}

/** The effective span of an occurrence; null if the end does not belong to the plan or does not shorten it. */
export function heldSpan(
  plan: MaintenanceStatement,
  end: MaintenanceStatement | null,
  planDigest: string,
): { startsAt: string; endsAt: string } | null {
  const { startsAt, endsAt, step, previous } = plan.predicate;
  if (step !== 'plan' || previous !== null || !(endsAt > startsAt)) return null;
  if (end === null) return { startsAt, endsAt };
  const after = end.predicate;
  const matchesPlan =
    after.step === 'end' &&
    after.previous === planDigest &&
    after.occurrence === plan.predicate.occurrence &&
    after.window === plan.predicate.window &&
    after.network === plan.predicate.network &&
    after.startsAt === startsAt &&
    after.endsAt >= startsAt &&
    after.endsAt < endsAt;
  return matchesPlan ? { startsAt, endsAt: after.endsAt } : null;
}

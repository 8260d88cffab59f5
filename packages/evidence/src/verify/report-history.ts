/** Checks a report's revisions against each other, its incidents and their logged rules. */
import {
  parseTimestamp,
  type LoggedEnvelope,
  type RuleStatement,
  type UptimePredicate,
  type UptimeRevision,
  type UptimeStatement,
} from '@trustmonitor/protocol';
import { canonicalText } from '../canonical.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { parseRule } from '../rule/statement.ts';
import type { IncidentSteps } from '../uptime/incident-spans.ts';
import { openLogged, type Logged } from './logged-statement.ts';
import { countOf } from './record-signature.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type VerifyContext,
} from './checklist.ts';

export function checkHistory(
  { subject, predicate }: UptimeStatement,
  proofs: readonly LoggedEnvelope[],
  incidents: readonly IncidentSteps[],
  newest: TrustedKeyRing,
  context: VerifyContext,
): Checked<null> {
  if ((predicate.history === undefined) === (predicate.policy.downtime === 'proven-down')) {
    throw new CheckFailed('a report has a history if and only if its policy is proven-down');
  }
  const revisions = predicate.history?.revisions ?? [];
  const logged = revisions.filter(({ rule }) => rule !== null);
  if (logged.length !== proofs.length) {
    const named = countOf(logged.length, 'rule');
    throw new CheckFailed(`the report names ${named}, the file proves ${proofs.length}`);
  }
  if (predicate.history === undefined) {
    if (newest.at(1)?.ring.strict === true) {
      throw new CheckFailed('the report has no history, and its network never wrote older reports');
    }
    return unproven('this older report does not list changes to its monitor', context);
  }
  requireUnbroken(revisions, predicate);
  requireApplied(revisions, predicate, incidents);
  if (!subject.every(({ digest }) => revisions.some(({ check }) => check === digest.sha256))) {
    throw new CheckFailed('the report is about a check that none of its revisions has');
  }
  for (const [i, proof] of proofs.entries()) {
    const rule = openLogged(proof, parseRule, newest, context);
    const revision = logged[i];
    if (revision?.rule === rule.digest && provesRevision(rule, revision, predicate)) continue;
    throw new CheckFailed(`revision ${revision?.revision} differs from its logged rule`);
  }
  const bare = revisions.filter(({ rule }) => rule === null).map(({ revision }) => revision);
  if (bare.length === 0)
    return checked(null, `${countOf(revisions.length, 'revision')}, as logged`);
  return unproven(
    `the file does not show that revision ${bare.join(', ')} was logged in time`,
    context,
  );
}

function unproven(why: string, { requireRule }: VerifyContext): Checked<null> {
  if (requireRule === true) throw new CheckFailed(why);
  return checked(null, nothingChecked(why));
}

/** From the one in force at the start, without a gap. */
function requireUnbroken(revisions: readonly UptimeRevision[], { from }: UptimePredicate): void {
  for (const [i, { revision, since, deletedAt, check, changes }] of revisions.entries()) {
    const before = revisions[i - 1];
    const follows =
      before === undefined
        ? revision === 1 || since <= from
        : revision === before.revision + 1 && since >= (before.deletedAt ?? before.since);
    if (!follows)
      throw new CheckFailed(`the report leaves out what came before revision ${revision}`);
    if ((deletedAt ?? since) < since) {
      throw new CheckFailed(`revision ${revision} is deleted before it begins`);
    }
    if (before !== undefined && before.check !== check && changes.length === 0) {
      throw new CheckFailed(`revision ${revision} changes the check, and does not say how`);
    }
  }
}

/** The records of the period were made under the revisions that it lists. */
function requireApplied(
  revisions: readonly UptimeRevision[],
  { to }: UptimePredicate,
  incidents: readonly IncidentSteps[],
): void {
  for (const { revision, policy, rounds } of incidents.flat()) {
    const openedMs = parseTimestamp(rounds.at(-1)?.openedAt ?? to);
    if (openedMs + MAX_CLOCK_SKEW_MS >= parseTimestamp(to)) continue;
    const listed = revisions.find((one) => one.revision === revision);
    if (listed === undefined && revision < (revisions[0]?.revision ?? 0)) continue;
    if (listed !== undefined && canonicalText(listed.policy) === canonicalText(policy)) continue;
    throw new CheckFailed(
      `an incident was decided by revision ${revision}, which the report does not list so`,
    );
  }
}

/** The rule as a report lists it. */
export function isRuleOf(
  { subject, predicate: rule }: RuleStatement,
  { revision, enabled, intervalMs, regions, policy, check }: UptimeRevision,
): boolean {
  const listed = [revision, enabled, intervalMs, regions, policy, check];
  const logged = [rule.revision, rule.enabled, rule.intervalMs, rule.regions, rule.policy];
  return canonicalText(listed) === canonicalText([...logged, subject[0]?.digest.sha256 ?? null]);
}

/** Whether the rule has the revision's terms, and was logged when that began, or before the period. */
export function provesRevision(
  { statement, existedByMs }: Logged<RuleStatement>,
  listed: UptimeRevision,
  { network, monitor, from }: Pick<UptimePredicate, 'network' | 'monitor' | 'from'>,
): boolean {
  const rule = statement.predicate;
  const [sinceMs, recordedMs] = [parseTimestamp(listed.since), parseTimestamp(rule.recordedAt)];
  return (
    rule.network === network &&
    rule.monitor === monitor &&
    isRuleOf(statement, listed) &&
    sinceMs <= recordedMs + MAX_CLOCK_SKEW_MS &&
    (existedByMs ?? recordedMs) <= Math.max(sinceMs, parseTimestamp(from)) + MAX_CLOCK_SKEW_MS
  );
}

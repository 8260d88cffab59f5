import Type, { type Static } from 'typebox';
import { Millis, Sha256Hex, Strict } from '../schema.ts';
import { IncidentPredicate } from './incident-record.ts';
import { StatementOf, TargetName } from './statement.ts';

export const RULE_PREDICATE_TYPE = 'https://trustmonitor.dev/predicates/rule/v1';

const { network, monitor, revision, policy, recordedAt, keyring } = IncidentPredicate.properties;

/** How one revision of a monitor decides. Logged when the revision is made. */
export const RulePredicate = Strict({
  network,
  monitor,
  revision,
  enabled: Type.Boolean(),
  intervalMs: Millis,
  /** Names or patterns (`eu-*`). */
  regions: Type.Array(Type.String({ pattern: '^[a-z0-9*][a-z0-9*-]{0,62}$' }), {
    minItems: 1,
    maxItems: 64,
  }),
  policy,
  /** SHA-256 of the salt of the monitor's markers; the same in all revisions. */
  saltDigest: Sha256Hex,
  recordedAt,
  keyring,
});
export type RulePredicate = Static<typeof RulePredicate>;

/** The subject is that of the revision's incident records. */
export const RuleStatement = StatementOf(RULE_PREDICATE_TYPE, RulePredicate, TargetName);
export type RuleStatement = Static<typeof RuleStatement>;

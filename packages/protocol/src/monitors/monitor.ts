/** Complete monitors, as the engine uses them. `monitor-input.ts` has the input form. */
import Type, { type Static } from 'typebox';
import { AnomalyPolicy } from './anomalies.ts';
import { Assertion } from '../assertions/assertion.ts';
import { CheckDefinition } from '../check-definitions/check.ts';
import { PublicFields } from '../check-definitions/common.ts';
import { DecisionPolicy } from '../evidence-schemas/incident-record.ts';
import { parserOf } from '../parsing/parse.ts';
import { RecipientName } from '../resources/recipient.ts';
import { Nullable, Slug, Strict } from '../schema.ts';
import { Dependency } from '../selectors/selector.ts';
import { ServiceLevel } from '../resources/service-level.ts';
import { TrafficAssertion } from '../assertions/traffic-assertion.ts';
import { WarningSettings } from './warning-thresholds.ts';
import { MonitorValueRules, MonitorValues } from './value-fields.ts';
import { Lenient } from './judgements.ts';

/** One revision of a monitor, with all defaults filled in. */
export const Monitor = Strict({
  id: Slug,
  name: Type.String({ minLength: 1, maxLength: 200 }),
  group: Nullable(Type.String({ maxLength: 200 })),
  /** Absent: none. In what is about to be written, absent leaves it open, and null is none. */
  client: Type.Optional(Nullable(Slug)),
  labels: Type.Record(Type.String({ maxLength: 63 }), Type.String({ maxLength: 200 })),
  enabled: Type.Boolean(),
  intervalMs: Type.Integer({ minimum: 1_000, maximum: 86_400_000 }),
  /** `rotate`: one region per steady round. `all`: every region in every round. */
  mode: Type.Enum(['rotate', 'all']),
  /** Names or patterns (`eu-*`) of the regions to probe from. `!ap-south` leaves one out. */
  regions: Type.Array(
    Type.String({
      pattern: '^!?[a-z0-9*](?:[a-z0-9*-]{0,62})$',
      patternErrorMessage:
        'must be a region, or a pattern such as eu-*, of lower-case letters, digits and dashes',
    }),
    { minItems: 1, maxItems: 64 },
  ),
  policy: DecisionPolicy,
  check: CheckDefinition,
  /** The channels to notify; null for all. */
  alerts: Nullable(
    Type.Array(
      Strict({
        notify: RecipientName,
        onResolve: Type.Boolean(),
        /** Notify only once the alert has been open and unacknowledged this long; absent: immediately. */
        afterMs: Type.Optional(Type.Integer({ minimum: 1, maximum: 604_800_000 })),
        /** Repeat at this interval while it is open and unacknowledged; absent: never. */
        remindEveryMs: Type.Optional(Type.Integer({ minimum: 60_000, maximum: 604_800_000 })),
      }),
      { maxItems: 16 },
    ),
  ),
  /** Absent if a heartbeat takes pings by any method. */
  pingMethod: Type.Optional(Type.Literal('POST')),
  /** Headers, parameters and fields that are no secrets, although they look so; absent: none. */
  publicFields: Type.Optional(PublicFields),
  /** The stricter judgements that are off; absent: none. */
  lenient: Type.Optional(Lenient),
  /** Monitors without which this one cannot work; absent: none. */
  dependsOn: Type.Optional(
    Type.Array(Dependency, { minItems: 1, maxItems: 32, uniqueItems: true }),
  ),
  /** The monitor of its vendor's status page; absent: none. */
  vendor: Type.Optional(Slug),
  runbook: Nullable(Type.String({ maxLength: 2_048 })),
  /** Absent if the monitor has no SLO. */
  slo: Type.Optional(ServiceLevel),
  /** Absent for the defaults; see `warningLimitMs`. */
  warnings: Type.Optional(WarningSettings),
  /** Absent for the defaults; see `anomalyPolicyOf`. */
  anomalies: Type.Optional(AnomalyPolicy),
  /** Assertions that warn instead of failing the check; absent: none. */
  warn: Type.Optional(Type.Array(Assertion, { minItems: 1, maxItems: 16 })),
  /** What is read from each response, by name; absent: nothing. */
  values: Type.Optional(MonitorValues),
  /** The limits, units and spellings of those values that have any. */
  valueRules: Type.Optional(MonitorValueRules),
  /** Assertions on user traffic. */
  traffic: Type.Optional(Type.Array(TrafficAssertion, { minItems: 1, maxItems: 16 })),
});
export type Monitor = Static<typeof Monitor>;

export const monitorParser = parserOf(Monitor);

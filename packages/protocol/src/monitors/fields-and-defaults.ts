/**
 * The fields that monitors of all types share. Input schemas, `defaults:`, test runs, exports, the editor's defaults
 * and the table in docs/reference/monitors.md follow from these rows. `complete-monitor.ts` puts their values into a monitor.
 */
import Type from 'typebox';
import { AnomaliesInput, anomalyPolicyOf } from './anomalies.ts';
import { AssertionsInput, WarnInput } from '../assertions/assertion.ts';
import { checkKindOf, DEFAULT_CHECK_TYPE } from '../check-definitions/check.ts';
import { IpFamily, Port, PublicFields } from '../check-definitions/common.ts';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import { EvidenceInput } from '../check-definitions/input.ts';
import type { CheckFacts } from '../check-definitions/kind.ts';
import { formatDuration } from '../values/duration.ts';
import { AlertsInput, writtenAlert } from './monitor-alerts.ts';
import type { Monitor } from './monitor.ts';
import type { MonitorField } from './monitor-field.ts';
import { Nullable, Slug, Strict, LABELS_LIMIT } from '../schema.ts';
import { Dependency } from '../selectors/selector.ts';
import { ServiceLevelInput } from '../resources/service-level.ts';
import { writtenText } from '../parsing/text.ts';
import { formatTrafficAssertion } from '../assertions/traffic-assertion.ts';
import { WarningsInput, writtenWarnings } from './warning-thresholds.ts';
import { writtenAssertion } from '../check-definitions/assertion-text.ts';
import { writtenLevel } from '../resources/written-slo.ts';
import { DurationInput } from '../parsing/bad-field.ts';
import { VALUES_FIELD } from './value-fields.ts';
import { StrictInput, writeChoices } from './judgements.ts';

type Types<Kinds> = {
  -readonly [I in keyof Kinds]: Kinds[I] extends { type: infer T } ? T : never;
};

const Rounds = Type.Optional(Type.Integer({ minimum: 1, maximum: 20 }));

export const MONITOR_FIELDS = {
  id: {
    schema: Slug,
    role: 'describe',
    written: ({ id }: Monitor): unknown => id,
    meaning: 'lower-case letters, digits and dashes; permanent',
    defaultText: 'from the name',
  },
  name: {
    schema: writtenText(Type.String({ minLength: 1, maxLength: 200 })),
    role: 'describe',
    written: ({ name }: Monitor): unknown => name,
    meaning: 'display name; required without `url` or `host`',
    defaultText: 'the address',
  },
  group: {
    schema: writtenText(Type.String({ maxLength: 200 })),
    role: 'describe',
    written: ({ group }: Monitor): unknown => group,
    meaning: 'a heading to list it under; routes can match it',
  },
  client: {
    schema: Nullable(Slug),
    role: 'describe',
    written: ({ client }: Monitor): unknown => client,
    meaning: 'the [client](reference/clients.md) that it belongs to, or `null` for none',
    defaultText: 'the client of its group',
  },
  labels: {
    schema: Type.Record(
      Type.String({ maxLength: 63 }),
      writtenText(Type.String({ maxLength: 200 })),
      LABELS_LIMIT,
    ),
    role: 'describe',
    written: ({ labels }: Monitor): unknown => labels,
    meaning: 'names and values that [selectors](#selectors) match',
  },
  enabled: {
    schema: Type.Boolean(),
    role: 'schedule',
    default: true,
    written: ({ enabled }: Monitor): unknown => enabled,
    meaning: '`false` pauses it',
  },
  type: {
    schema: Type.Enum(CHECK_KINDS.map(({ type }) => type) as Types<typeof CHECK_KINDS>),
    role: 'probe',
    default: DEFAULT_CHECK_TYPE,
    written: ({ check }: Monitor): unknown => checkKindOf(check).type,
    meaning: 'see [types](#types)',
    defaultText: '`http`, or that of a [connection string](services.md)',
  },
  url: {
    schema: Type.String({ maxLength: 2_048 }),
    role: 'probe',
    secondName: 'endpoint',
    written: ({ check }: Monitor): unknown => ('url' in check ? check.url : null),
    meaning: 'the target, for types that take a URL',
  },
  host: {
    schema: Type.String({ maxLength: 255 }),
    role: 'probe',
    written: ({ check }: Monitor): unknown => ('host' in check ? check.host : null),
    meaning: 'the target, for types that take a name or an address',
  },
  port: {
    schema: Port,
    role: 'probe',
    written: ({ check }: Monitor): unknown => ('port' in check ? check.port : null),
    meaning: 'the port of `host`',
    defaultText: 'by type',
  },
  interval: {
    schema: DurationInput,
    role: 'schedule',
    default: '30s',
    inherited: true,
    written: ({ intervalMs }: Monitor): unknown => formatDuration(intervalMs),
    meaning: 'time between rounds, from `1s` to `1d`',
  },
  timeout: {
    schema: DurationInput,
    role: 'probe',
    default: '10s',
    inherited: true,
    written: ({ check }: Monitor): unknown => formatDuration(check.timeoutMs),
    meaning: 'the limit for a check with all its retries; at most the interval',
    defaultText: '`10s`; `30s` for a browser',
  },
  retries: {
    schema: Type.Integer({ minimum: 0, maximum: 5 }),
    role: 'probe',
    default: 1,
    inherited: true,
    written: ({ check }: Monitor): unknown => check.retries.count,
    meaning: 'extra attempts after transient network failures',
  },
  degradedAfter: {
    schema: DurationInput,
    role: 'probe',
    inherited: true,
    written: ({ check: { degradedAfterMs: ms } }: Monitor): unknown =>
      ms === null ? null : formatDuration(ms),
    meaning: 'slower responses count as degraded',
    defaultText: 'never',
  },
  ipFamily: {
    schema: IpFamily,
    role: 'probe',
    default: 'any',
    inherited: true,
    only: 'listed',
    meaning: '`any`, `ipv4` or `ipv6`',
  },
  addresses: {
    schema: Type.Enum(['any', 'all'], {
      description:
        '`any`: one responding address is enough. `all`: each is checked separately, and ' +
        'the monitor is `partial` while some fail.',
    }),
    role: 'probe',
    default: 'any',
    inherited: true,
    only: 'listed',
    written: ({ check }: Monitor): unknown => check.addresses,
    meaning: '`all` checks [every address](#addresses)',
  },
  expect: {
    schema: Type.Enum(['up', 'down'], {
      description: '`down`: nothing may answer there, such as a port that must be closed.',
    }),
    role: 'probe',
    default: 'up',
    only: 'listed',
    written: ({ check }: Monitor): unknown => check.expect,
    meaning: '`down`: [nothing may answer](#addresses)',
  },
  assertions: {
    schema: AssertionsInput,
    role: 'probe',
    inherited: true,
    written: ({ check, traffic = [] }: Monitor): unknown => [
      ...check.assertions.map(writtenAssertion),
      ...traffic.map(formatTrafficAssertion),
    ],
    meaning: 'see [assertions](assertions.md)',
    defaultText: '`status < 400`',
  },
  warn: {
    schema: WarnInput,
    role: 'probe',
    inherited: true,
    only: 'probed',
    written: ({ warn = [] }: Monitor): unknown => warn.map(writtenAssertion),
    meaning: '[assertions that only warn](assertions.md#warn)',
  },
  values: VALUES_FIELD,
  expected_status: {
    schema: Type.Integer({ minimum: 100, maximum: 599 }),
    role: 'probe',
    only: 'listed',
    meaning: 'short for `status == N`; overrides the status in `defaults`',
  },
  pingMethod: {
    schema: Type.Enum(['any', 'POST']),
    role: 'schedule',
    default: 'any',
    inherited: true,
    only: 'listed',
    written: ({ pingMethod }: Monitor): unknown => pingMethod ?? 'any',
    meaning: '`POST`: a [heartbeat](cron-jobs.md) refuses pings by GET and HEAD',
  },
  mode: {
    schema: Type.Enum(['rotate', 'all']),
    role: 'schedule',
    default: 'rotate',
    inherited: true,
    written: ({ mode }: Monitor): unknown => mode,
    meaning: '`rotate`: regions take turns until one sees a failure; `all`: every region checks',
  },
  regions: {
    schema: Type.Array(Type.String({ maxLength: 64 }), { minItems: 1, maxItems: 64 }),
    role: 'decide',
    default: ['*'],
    inherited: true,
    only: 'probed',
    written: ({ regions }: Monitor): unknown => regions,
    meaning: 'the regions that check it: names, or patterns such as `eu-*`; `!` leaves some out',
  },
  quorum: {
    schema: Type.Union([Type.String({ maxLength: 16 }), Type.Integer({ minimum: 1 })]),
    role: 'decide',
    default: 'majority',
    inherited: true,
    only: 'probed',
    written: ({ policy }: Monitor): unknown => policy.quorum,
    meaning: 'how many voting groups must agree: `majority`, `all`, `any`, `2`, `2/3`, `60%`',
  },
  confirm: {
    schema: Strict({ rounds: Rounds, after: Type.Optional(DurationInput) }),
    role: 'schedule',
    default: { rounds: 2, after: '5s' },
    inherited: true,
    written: ({ policy }: Monitor): unknown => ({
      rounds: policy.confirmRounds,
      after: formatDuration(policy.confirmAfterMs),
    }),
    meaning:
      '`after`: [how long it must fail](edits.md) to open an incident; `rounds`: how many checks in that time',
  },
  recover: {
    schema: Strict({ rounds: Rounds }),
    role: 'schedule',
    default: { rounds: 2 },
    inherited: true,
    written: ({ policy }: Monitor): unknown => ({ rounds: policy.recoverRounds }),
    meaning: 'how many rounds must pass to resolve an incident',
  },
  partial: {
    schema: Type.Enum(['show', 'incident'], {
      description: 'Whether a confirmed `partial` is only shown or opens an incident.',
    }),
    role: 'schedule',
    default: 'show',
    inherited: true,
    written: ({ policy }: Monitor): unknown => (policy.partialOpens ? 'incident' : 'show'),
    meaning: '`incident` opens an incident when only some regions fail',
  },
  alerts: {
    schema: AlertsInput,
    role: 'schedule',
    inherited: true,
    written: ({ alerts }: Monitor): unknown => alerts?.map(writtenAlert),
    meaning: 'see [per-monitor alerts](reference/routing.md#per-monitor-alerts)',
    defaultText: 'the routes',
  },
  dependsOn: {
    schema: Type.Array(Dependency, { maxItems: 32, uniqueItems: true }),
    role: 'schedule',
    written: ({ dependsOn }: Monitor): unknown => dependsOn,
    meaning: 'see [dependencies](why-paged.md#dependencies)',
  },
  vendor: {
    schema: Type.String({
      ...Slug,
      description:
        'The id of a monitor of type vendor. What its status page reports is shown beside this ' +
        'monitor: on its page, in its notifications and in its report.',
    }),
    role: 'describe',
    written: ({ vendor }: Monitor): unknown => vendor,
    meaning: "the monitor of its [vendor's status page](vendors.md)",
  },
  runbook: {
    schema: writtenText(Type.String({ maxLength: 2_048 }), 'lines'),
    role: 'describe',
    written: ({ runbook }: Monitor): unknown => runbook,
    meaning: 'a link or a note for those who are notified',
  },
  slo: {
    schema: Nullable(ServiceLevelInput),
    role: 'schedule',
    inherited: true,
    written: ({ slo }: Monitor): unknown => slo && writtenLevel(slo),
    meaning: 'see [SLO fields](slos.md#fields)',
  },
  warnings: {
    schema: WarningsInput,
    role: 'schedule',
    default: 'on',
    inherited: true,
    written: ({ warnings, check }: Monitor): unknown =>
      writtenWarnings(warnings, checkKindOf(check).type),
    meaning: '`off`, or a setting for each kind of [warning](warnings.md#settings)',
  },
  anomalies: {
    schema: AnomaliesInput,
    role: 'schedule',
    default: anomalyPolicyOf({}).mode,
    inherited: true,
    only: 'probed',
    written: (monitor: Monitor): unknown => anomalyPolicyOf(monitor),
    meaning: 'see [anomalies](warnings.md#anomalies)',
  },
  publicFields: {
    schema: PublicFields,
    role: 'probe',
    inherited: true,
    only: 'probed',
    written: ({ publicFields }: Monitor): unknown => publicFields,
    meaning: 'names of values that only look like [secrets](reference/secrets.md)',
  },
  strict: {
    schema: StrictInput,
    role: 'probe',
    inherited: true,
    written: ({ lenient }: Monitor): unknown => lenient && writeChoices(lenient, false),
    meaning: 'turns [stricter judgements](reference/upgrades.md#stricter-rules) on or off',
    defaultText: 'on for a new monitor; otherwise unchanged',
  },
  evidence: {
    schema: EvidenceInput,
    role: 'probe',
    default: { captureBody: 'hash' },
    inherited: true,
    only: 'listed',
    meaning:
      'what evidence keeps of an HTTP body: `none`, `hash`, or `excerpt` (512 characters on failure)',
  },
} as const satisfies Readonly<Record<string, MonitorField>>;

export const FIELD_ROWS: readonly (readonly [name: string, field: MonitorField])[] =
  Object.entries(MONITOR_FIELDS);

/** Whether monitors of this type have the shared field. */
export function usesField(kind: CheckFacts, name: string): boolean {
  if (kind.fixed !== undefined && name in kind.fixed) return false;
  const only = (MONITOR_FIELDS as Readonly<Record<string, MonitorField>>)[name]?.only;
  if (only === undefined) return true;
  return only === 'probed' ? kind.isPushed !== true : kind.uses.includes(name);
}

/** Completes a monitor's input: fills in defaults, and checks what a schema cannot. */
import { Check } from 'typebox/schema';
import { completeAnomalies } from './anomalies.ts';
import { parseAssertion } from '../check-definitions/assertion-text.ts';
import type { Assertion } from '../assertions/assertion.ts';
import { checkKindOf, type CheckDefinition } from '../check-definitions/check.ts';
import { BUILT_IN_PLUGINS } from '../check-definitions/codec/index.ts';
import type { CheckCommon, Secrets } from '../check-definitions/common.ts';
import { withPortOfHost } from '../check-definitions/host-port.ts';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import { durationAt, SecretCollector } from '../check-definitions/input.ts';
import { takesSubject, type CheckFacts, type CheckKind } from '../check-definitions/kind.ts';
import { allowsStatus } from '../assertions/comparison.ts';
import { formatDuration, DAY_MS, parseDuration } from '../values/duration.ts';
import { RETRIED_BY_DEFAULT } from '../votes/failure.ts';
import { completeAlert } from './monitor-alerts.ts';
import { FIELD_ROWS, MONITOR_FIELDS as FIELDS, usesField } from './fields-and-defaults.ts';
import type { MonitorDefaults, MonitorInput } from './monitor-input.ts';
import { monitorIdOf, monitorNameOf, readByFirstNames } from './monitor-names.ts';
import type { Monitor } from './monitor.ts';
import { pickBy } from '../values/objects.ts';
import { parserOf } from '../parsing/parse.ts';
import { PUSH } from '../regions/push.ts';
import { requiredVotes } from '../votes/required-votes.ts';
import { Strict } from '../schema.ts';
import { isEverything } from '../selectors/selection.ts';
import { completeMonitorLevel } from '../resources/service-level.ts';
import { completeTraffic, isTrafficAssertion } from '../assertions/traffic-assertion.ts';
import { completeWarnings } from './warning-thresholds.ts';
import { completeValues } from './value-fields.ts';
import { completeWarn } from './warn-lines.ts';
import type { Fields } from '../check-definitions/written-fields.ts';
import { badField } from '../parsing/bad-field.ts';
import { findChoice, JUDGEMENT_NAMES, withLenience } from './judgements.ts';

const BACKOFF_MS = 200;

/** A complete monitor, and the secrets that were taken out of its definition. */
export interface CompletedMonitor {
  readonly monitor: Monitor;
  /** By the name that the definition refers to; store them encrypted, send them in `Job.secrets`. */
  readonly secrets: Secrets;
}

/**
 * Fills in every default and checks what a schema cannot.
 *
 * Errors carry the JSON pointer of the field, relative to the monitor. The monitor's secrets are left
 * out: to store it, call `completeMonitorWithSecrets`.
 */
export function completeMonitor(input: MonitorInput, defaults: MonitorDefaults = {}): Monitor {
  return completeMonitorWithSecrets(input, defaults).monitor;
}

/**
 * Like `completeMonitor`, with the secret values beside the monitor.
 *
 * A `secretRef` in the input (a user edits what the API showed) has no value in `secrets`: the caller
 * keeps the one it has under that name, and refuses the input if there is none.
 */
export function completeMonitorWithSecrets(
  input: MonitorInput,
  defaults: MonitorDefaults = {},
): CompletedMonitor {
  const off = JUDGEMENT_NAMES.filter(
    (name) => findChoice(name, input.strict, defaults.strict) === false,
  );
  return readByFirstNames(input, (renamed) => {
    const { monitor, secrets } = complete(renamed, defaults);
    return { monitor: withLenience(monitor, off), secrets };
  });
}

function complete(input: MonitorInput, defaults: MonitorDefaults): CompletedMonitor {
  const kind = checkKindOf(input);
  refuseUnused(input);
  const builtIn = BUILT_IN_PLUGINS.get(input.plugin ?? '');
  if (builtIn !== undefined) throw badField('/plugin', `is built in: write type: ${builtIn}`);
  const inherited = pickBy(defaults, (_value, name) => usesField(kind, name));
  const settings = { ...inherited, ...input, ...kind.fixed };
  const { publicFields = [] } = settings;
  const secrets = new SecretCollector(publicFields);
  const intervalMs = completeInterval(input, settings);
  const takesPort = kind.target?.port !== undefined;
  const monitor: Monitor = {
    id: monitorIdOf(input),
    name: monitorNameOf(input),
    group: input.group ?? null,
    ...(input.client !== undefined && { client: input.client }),
    labels: input.labels ?? {},
    enabled: input.enabled ?? FIELDS.enabled.default,
    intervalMs,
    mode: settings.mode ?? FIELDS.mode.default,
    ...completeVoters(input, settings),
    check: kind.complete(takesPort ? withPortOfHost(input) : input, {
      common: completeCommon(input, settings, intervalMs),
      secrets,
      evidence: settings.evidence,
      ipFamily: settings.ipFamily ?? FIELDS.ipFamily.default,
    }) as CheckDefinition,
    alerts: settings.alerts?.map(completeAlert) ?? null,
    ...(settings.pingMethod === 'POST' && { pingMethod: settings.pingMethod }),
    ...(publicFields.length > 0 && { publicFields }),
    ...completeDependencies(input),
    ...(input.vendor !== undefined && { vendor: input.vendor }),
    runbook: input.runbook ?? null,
    ...completeLevel(input, settings),
    ...completeWarnings(input.warnings, defaults.warnings, input.type),
    ...completeAnomalies(settings.anomalies),
    ...completeWarn(input, settings),
    ...completeValues(input),
    ...completeTraffic(settings.assertions, input),
  };
  return { monitor, secrets: secrets.values };
}

/** A default that is too short for the type is raised, because it was written for others. */
function completeInterval(input: MonitorInput, { interval }: MonitorDefaults): number {
  const { type, spacingMs = 0 } = checkKindOf(input);
  const intervalMs = parseDuration(interval ?? FIELDS.interval.default, '/interval');
  if (input.interval !== undefined && intervalMs < spacingMs) {
    throw badField('/interval', `must be at least ${formatDuration(spacingMs)} for type ${type}`);
  }
  if (intervalMs < 1_000) throw badField('/interval', 'must be at least 1s');
  if (intervalMs > DAY_MS) throw badField('/interval', 'must be at most 1d');
  return Math.max(intervalMs, spacingMs);
}

/** `tls` is both a type's block and an option of other types. */
function placeOf(name: string, { type, input }: ReturnType<typeof checkKindOf>): string {
  const { properties = {} } = (input[type] ?? {}) as { properties?: object };
  return name in properties ? `: write it under \`${type}\`` : '';
}

/** A field that the type does not use would be silently ignored. */
function refuseUnused(input: MonitorInput): void {
  const kind = checkKindOf(input);
  const fields: Fields = input;
  for (const [name, value] of Object.entries(fields)) {
    const owners: readonly CheckKind[] = CHECK_KINDS.filter((one) => name in one.input);
    if (value === undefined || (name in kind.input && owners.length === 1)) continue;
    const fitting = owners.filter((one) => Check(one.input[name] ?? {}, value));
    const [other] = fitting.length > 0 ? fitting : owners;
    if (other === undefined || fitting.includes(kind)) continue;
    if (name in kind.input) {
      parserOf(Strict(pickBy(kind.input, (_schema, own) => own === name))).parse({ [name]: value });
    }
    const advice = name === other.type ? placeOf(name, kind) : `: write type: ${other.type}`;
    throw badField(`/${name}`, `is not used by a monitor of type ${kind.type}${advice}`);
  }
  if (input.expect === 'down' && !usesField(kind, 'expect')) {
    throw badField(
      '/expect',
      `down is not for ${kind.type}: write type: tcp with a host and a port`,
    );
  }
  for (const [name, field] of FIELD_ROWS) {
    if (fields[name] === undefined || usesField(kind, name)) continue;
    // `addresses: any` and the like ask for nothing.
    if (field.only === 'listed' && fields[name] === field.default) continue;
    throw badField(`/${name}`, `is not used by ${kind.type}`);
  }
}

function completeLevel(input: MonitorInput, { slo }: MonitorDefaults): Pick<Monitor, 'slo'> {
  if (slo === undefined || slo === null) return {};
  const level = completeMonitorLevel(slo, input);
  const { type, subjects } = checkKindOf(input);
  if (subjects.includes('latency') || level.latency === null) return { slo: level };
  if (input.slo?.latency !== undefined) throw badField('/slo/latency', `is not used by ${type}`);
  return { slo: { ...level, latency: null } };
}

function completeDependencies({ dependsOn = [] }: MonitorInput): Pick<Monitor, 'dependsOn'> {
  const empty = dependsOn.findIndex((one) => typeof one !== 'string' && isEverything(one));
  if (empty >= 0) {
    throw badField(
      `/dependsOn/${empty}`,
      'selects every monitor: write an id, or {labels: {host: web-1}}',
    );
  }
  return dependsOn.length === 0 ? {} : { dependsOn };
}

/** A heartbeat's only voter is the coordinator, so default regions and quorums do not apply. */
function completeVoters(
  input: MonitorInput,
  settings: MonitorDefaults,
): Pick<Monitor, 'regions' | 'policy'> {
  if (checkKindOf(input).isPushed !== true) {
    const regions = settings.regions ?? [...FIELDS.regions.default];
    return { regions, policy: completePolicy(settings) };
  }
  return { regions: [PUSH.region], policy: completePolicy({ ...settings, quorum: 'all' }) };
}

function completePolicy(settings: MonitorDefaults): Monitor['policy'] {
  const quorum = String(settings.quorum ?? FIELDS.quorum.default);
  // Checks only the syntax; reachability depends on the regions.
  requiredVotes(quorum, Number.MAX_SAFE_INTEGER);
  return {
    quorum,
    confirmRounds: settings.confirm?.rounds ?? FIELDS.confirm.default.rounds,
    confirmAfterMs: parseDuration(
      settings.confirm?.after ?? FIELDS.confirm.default.after,
      '/confirm/after',
    ),
    recoverRounds: settings.recover?.rounds ?? FIELDS.recover.default.rounds,
    partialOpens: settings.partial === 'incident',
  };
}

/** A probe must not outlast its interval, so a short interval lowers the default. */
export function defaultTimeoutMs(intervalMs: number, kind?: CheckFacts): number {
  const usual = kind?.defaultTimeout ?? FIELDS.timeout.default;
  return Math.min(parseDuration(usual, '/timeout'), intervalMs);
}

function completeCommon(
  input: MonitorInput,
  settings: MonitorDefaults,
  intervalMs: number,
): CheckCommon {
  const usualMs = defaultTimeoutMs(intervalMs, checkKindOf(input));
  const timeoutMs = durationAt(settings.timeout, usualMs, '/timeout');
  if (timeoutMs < 50) throw badField('/timeout', 'must be at least 50ms');
  if (timeoutMs > intervalMs) {
    const unit = typeof settings.timeout === 'number' ? '; a bare number is seconds' : '';
    throw badField('/timeout', `must not be longer than the interval${unit}`);
  }
  const reach = completeReach(input, settings);
  return {
    timeoutMs,
    assertions:
      reach.expect === 'down'
        ? []
        : placeAssertions(input, settings).map(({ assertion }) => assertion),
    degradedAfterMs:
      // With `expect: down`, waiting out the timeout is healthy.
      settings.degradedAfter === undefined || reach.expect === 'down'
        ? null
        : durationAt(settings.degradedAfter, 0, '/degradedAfter'),
    retries: {
      count: settings.retries ?? FIELDS.retries.default,
      backoffMs: BACKOFF_MS,
      classes: RETRIED_BY_DEFAULT,
    },
    ...reach,
  };
}

/** Omits defaults, so that older definitions keep their digests. */
function completeReach(
  input: MonitorInput,
  { addresses }: MonitorDefaults,
): Pick<CheckCommon, 'expect' | 'addresses'> {
  if (input.expect !== 'down') return addresses === 'all' ? { addresses } : {};
  if ((input.assertions ?? []).length > 0) {
    throw badField('/assertions', 'cannot be asked of a target that is expected down');
  }
  if (input.addresses !== undefined) {
    throw badField('/addresses', 'is not used with expect: down, which looks at every address');
  }
  return { expect: 'down' };
}

/** Where each assertion of the complete monitor was written, as a pointer into the input. */
export function assertionPlaces(input: MonitorInput, defaults: MonitorDefaults): string[] {
  return placeAssertions(input, { ...defaults, ...input }).map(({ pointer }) => pointer);
}

interface PlacedAssertion {
  readonly assertion: Assertion;
  readonly pointer: string;
}

function placeAssertions(input: MonitorInput, settings: MonitorDefaults): PlacedAssertion[] {
  const kind = checkKindOf(input);
  const written = (settings.assertions ?? []).flatMap((text, i): PlacedAssertion[] => {
    const pointer = `/assertions/${i}`;
    if (typeof text !== 'string') return [{ assertion: text, pointer }];
    return isTrafficAssertion(text) ? [] : [{ assertion: parseAssertion(text, pointer), pointer }];
  });
  const isAsked = ({ assertion }: PlacedAssertion) =>
    takesSubject(kind, assertion.subject, input.assertions === undefined);
  // The monitor's own `expected_status` overrides what it inherits.
  const isOverridden = ({ assertion }: PlacedAssertion) =>
    input.assertions === undefined &&
    input.expected_status !== undefined &&
    !allowsStatus(assertion, input.expected_status);
  const assertions = written.filter((placed) => isAsked(placed) && !isOverridden(placed));
  const foreign = written.find((placed) => !isAsked(placed));
  // Inherited assertions that do not apply to this type are dropped.
  if (foreign !== undefined && input.assertions !== undefined) {
    throw badField(foreign.pointer, `cannot be asked of a monitor of type ${kind.type}`);
  }
  if (input.expected_status !== undefined) {
    assertions.unshift({
      assertion: { subject: 'status', op: '==', value: input.expected_status },
      pointer: '/expected_status',
    });
  }
  const asksForStatus = assertions.some(({ assertion }) => assertion.subject === 'status');
  // Without a status assertion, any status below 400 passes.
  return asksForStatus || !usesField(kind, 'expected_status')
    ? assertions
    : [
        { assertion: { subject: 'status', op: '<', value: 400 }, pointer: '/assertions' },
        ...assertions,
      ];
}

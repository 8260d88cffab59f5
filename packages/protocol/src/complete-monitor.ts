/** Completes a monitor's input: fills in defaults, and checks what a schema cannot. */
import { DAY_MS } from './duration.ts';
import { completeAnomalies, refuseAnomalies } from './anomalies.ts';
import type { Assertion } from './assertion.ts';
import { subjectsOf } from './assertion-subjects.ts';
import { parseAssertion } from './assertion-grammar.ts';
import type { CheckDefinition } from './check.ts';
import type { CheckCommon, Secrets } from './checks/common.ts';
import { completeDns } from './checks/dns.ts';
import { completeGrpc } from './checks/grpc.ts';
import { completeHeartbeat } from './checks/heartbeat.ts';
import { completeHttp } from './checks/http.ts';
import { completeIcmp } from './checks/icmp.ts';
import { completeJourney } from './checks/complete-journey.ts';
import { durationAt, badField, SecretCollector, refuseFields } from './checks/input.ts';
import { completePlugin } from './checks/plugin.ts';
import { completeReach, withFamily } from './checks/reach.ts';
import { completeSmtp } from './checks/smtp.ts';
import { completeTcp } from './checks/tcp.ts';
import { completeTlsCheck } from './checks/tls.ts';
import { completeWebsocket } from './checks/websocket.ts';
import { RETRIED_BY_DEFAULT } from './failure.ts';
import { BLOCK_TYPES, type MonitorDefaults, type MonitorInput } from './monitor-input.ts';
import type { Monitor } from './monitor.ts';
import { PUSH } from './push.ts';
import { requiredVotes } from './quorum-rule.ts';
import { delayAt, reminderAt } from './routing.ts';
import { isEverything } from './selection.ts';
import { completeMonitorLevel } from './service-level.ts';
import { slugOf } from './slug.ts';
import { completeTraffic, isTrafficAssertion } from './traffic-assertion.ts';

const DEFAULTS = {
  intervalMs: 30_000,
  timeoutMs: 10_000,
  retries: 1,
  backoffMs: 200,
  confirmRounds: 2,
  confirmAfterMs: 5_000,
  recoverRounds: 2,
} as const;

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
  const secrets = new SecretCollector();
  const settings = { ...defaults, ...input };
  const intervalMs = durationAt(settings.interval, DEFAULTS.intervalMs, '/interval');
  if (intervalMs < 1_000) throw badField('/interval', 'must be at least 1s');
  if (intervalMs > DAY_MS) throw badField('/interval', 'must be at most 1d');
  refuseAnomalies(input.type, input.anomalies);
  const monitor: Monitor = {
    id: input.id ?? slugOf(input.name),
    name: input.name,
    group: input.group ?? null,
    labels: input.labels ?? {},
    enabled: input.enabled ?? true,
    intervalMs,
    mode: settings.mode ?? 'rotate',
    ...completeVoters(input, settings),
    check: completeCheck(input, settings, completeCommon(input, settings, intervalMs), secrets),
    alerts: settings.alerts?.map(completeAlert) ?? null,
    ...completeDependencies(input),
    runbook: input.runbook ?? null,
    ...completeLevel(input, settings),
    ...(input.type === 'heartbeat' ? {} : completeAnomalies(settings.anomalies)),
    ...completeTraffic(settings.assertions, input),
  };
  return { monitor, secrets: secrets.values };
}

function completeLevel(input: MonitorInput, { slo }: MonitorDefaults): Pick<Monitor, 'slo'> {
  if (slo === undefined || slo === null) return {};
  const level = completeMonitorLevel(slo, input);
  if (input.type !== 'heartbeat' || level.latency === null) return { slo: level };
  // A heartbeat monitor has no latency.
  if (input.slo?.latency !== undefined) throw badField('/slo/latency', 'is not used by heartbeat');
  return { slo: { ...level, latency: null } };
}

/** Omits defaults, so that older monitors stay unchanged. */
function completeAlert(
  { notify, after, remindEvery, onResolve }: NonNullable<MonitorDefaults['alerts']>[number],
  i: number,
): NonNullable<Monitor['alerts']>[number] {
  const afterMs = delayAt(after ?? 0, `/alerts/${i}/after`);
  const remindEveryMs =
    remindEvery === undefined ? null : reminderAt(remindEvery, `/alerts/${i}/remindEvery`);
  return {
    notify,
    onResolve: onResolve ?? true,
    ...(afterMs === 0 ? {} : { afterMs }),
    ...(remindEveryMs === null ? {} : { remindEveryMs }),
  };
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
  if (input.type !== 'heartbeat') {
    return { regions: settings.regions ?? ['*'], policy: completePolicy(settings) };
  }
  refuseFields(input, ['regions', 'quorum'], 'is not used by heartbeat');
  return { regions: [PUSH.region], policy: completePolicy({ ...settings, quorum: 'all' }) };
}

function completePolicy(settings: MonitorDefaults): Monitor['policy'] {
  const quorum = String(settings.quorum ?? 'majority');
  // Checks only the syntax; reachability depends on the regions.
  requiredVotes(quorum, Number.MAX_SAFE_INTEGER);
  return {
    quorum,
    confirmRounds: settings.confirm?.rounds ?? DEFAULTS.confirmRounds,
    confirmAfterMs: durationAt(settings.confirm?.after, DEFAULTS.confirmAfterMs, '/confirm/after'),
    recoverRounds: settings.recover?.rounds ?? DEFAULTS.recoverRounds,
    partialOpens: settings.partial === 'incident',
  };
}

function completeCheck(
  written: MonitorInput,
  { evidence, ipFamily }: MonitorDefaults,
  common: CheckCommon,
  secrets: SecretCollector,
): CheckDefinition {
  const type = written.type ?? 'http';
  refuseForeignBlocks(written, type);
  const input = withFamily(written, type, ipFamily);
  if (type !== 'http' && type !== 'journey' && written.evidence !== undefined) {
    throw badField('/evidence', `is not used by a monitor of type ${type}`);
  }
  switch (type) {
    case 'http':
      return completeHttp(input, input.http, common, secrets, evidence);
    case 'tcp':
      return completeTcp(input, input.tcp, common, secrets);
    case 'tls':
      return completeTlsCheck(input, input.tls, common, secrets);
    case 'dns':
      return completeDns(input, input.dns, common);
    case 'icmp':
      return completeIcmp(input, input.icmp, common);
    case 'grpc':
      return completeGrpc(input, input.grpc, common, secrets);
    case 'websocket':
      return completeWebsocket(input, input.websocket, common, secrets);
    case 'smtp':
      return completeSmtp(input, input.smtp, common, secrets);
    case 'plugin':
      return completePlugin(input, common, secrets);
    case 'heartbeat':
      return completeHeartbeat(input, input.heartbeat, common);
    case 'journey':
      return completeJourney(input, {
        common,
        secrets,
        evidence,
        ipFamily: written.ipFamily ?? ipFamily,
      });
  }
}

/** A block of another type would be silently ignored. */
function refuseForeignBlocks(input: MonitorInput, type: CheckDefinition['type']): void {
  const foreign = BLOCK_TYPES.filter((kind) => kind !== type);
  refuseFields(input, foreign, `is not used by a monitor of type ${type}`);
  if (type !== 'journey' && input.steps !== undefined) {
    throw badField('/steps', `is not used by a monitor of type ${type}: write type: journey`);
  }
  if (type !== 'plugin' && input.arguments !== undefined) {
    throw badField('/arguments', 'belongs to a monitor of type plugin');
  }
}

function completeCommon(
  input: MonitorInput,
  settings: MonitorDefaults,
  intervalMs: number,
): CheckCommon {
  // A probe must not outlast its interval, so a short interval lowers the default.
  const timeoutMs = durationAt(
    settings.timeout,
    Math.min(DEFAULTS.timeoutMs, intervalMs),
    '/timeout',
  );
  if (timeoutMs < 50) throw badField('/timeout', 'must be at least 50ms');
  if (timeoutMs > intervalMs) {
    throw badField('/timeout', 'must not be longer than the interval');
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
      count: settings.retries ?? DEFAULTS.retries,
      backoffMs: DEFAULTS.backoffMs,
      classes: RETRIED_BY_DEFAULT,
    },
    ...reach,
  };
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
  const type = input.type ?? 'http';
  const written = (settings.assertions ?? []).flatMap((text, i): PlacedAssertion[] => {
    const pointer = `/assertions/${i}`;
    if (typeof text !== 'string') return [{ assertion: text, pointer }];
    return isTrafficAssertion(text) ? [] : [{ assertion: parseAssertion(text, pointer), pointer }];
  });
  const isAsked = ({ assertion }: PlacedAssertion) => subjectsOf(type).has(assertion.subject);
  const assertions = written.filter(isAsked);
  const foreign = written.find((placed) => !isAsked(placed));
  // Inherited assertions that do not apply to this type are dropped.
  if (foreign !== undefined && input.assertions !== undefined) {
    throw badField(foreign.pointer, `cannot be asked of a monitor of type ${type}`);
  }
  if (input.expected_status !== undefined) {
    if (type !== 'http') throw badField('/expected_status', `is not used by ${type}`);
    assertions.unshift({
      assertion: { subject: 'status', op: '==', value: input.expected_status },
      pointer: '/expected_status',
    });
  }
  const asksForStatus = assertions.some(({ assertion }) => assertion.subject === 'status');
  // Without a status assertion, any status below 400 passes.
  return asksForStatus || type !== 'http'
    ? assertions
    : [
        { assertion: { subject: 'status', op: '<', value: 400 }, pointer: '/assertions' },
        ...assertions,
      ];
}

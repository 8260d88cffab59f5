/** Converts a complete monitor to its shortest equivalent input. */
import { completeMonitor } from './complete-monitor.ts';
import { monitorInputParser, type MonitorInput } from './monitor-input.ts';
import { anomalyPolicyOf } from './anomalies.ts';
import type { CheckDefinition } from './check.ts';
import type { HeartbeatCheck } from './checks/heartbeat.ts';
import { writtenArguments } from './checks/plugin.ts';
import { formatDuration } from './duration.ts';
import type { Monitor } from './monitor.ts';
import {
  difference,
  given,
  withoutNull,
  writtenAssertion,
  writtenHttp,
  type Fields,
} from './written-fields.ts';
import { writtenLevel } from './written-slo.ts';
import { writtenSteps } from './written-steps.ts';
import { formatTrafficAssertion } from './traffic-assertion.ts';
import { isObject, pickBy } from './objects.ts';

/** Without the id a new name would make another monitor. */
const KEPT: readonly string[] = ['id', 'name'];

/**
 * Secrets stay references (`{ secretRef: NAME }`). Retry backoff and classes have no input form, and revert to their
 * defaults.
 */
export function writtenMonitor(monitor: Monitor): MonitorInput {
  const full = fullInput(monitor);
  const meaning = meaningOf(full);
  const isSame = (shorter: Fields): boolean => meaningOf(shorter) === meaning;
  const guess = withoutDefaults(full);
  // If the guess is equivalent, only the fields that it always keeps are left to try.
  const shortest = isSame(guess)
    ? shortened(guess, isSame, [...TARGET, String(full['type'])])
    : shortened(full, isSame);
  return monitorInputParser.parse(shortest);
}

const TARGET: readonly string[] = ['type', 'port', 'interval'];

/**
 * Drops all of the type's defaults at once, which is 30 times faster than field by field. The result can be wrong if
 * defaults depend on each other, so the caller checks it.
 */
function withoutDefaults(full: Fields): Fields {
  const { id, name, type, url, host, port, interval } = full;
  const block = blockName(String(type));
  const target = { id, name, type, url, host, interval };
  const bare = [target, { ...target, port }, { ...target, port, [block]: full[block] }];
  const usual = bare.map(defaultsOf).find((found) => found !== null);
  if (!usual) return full;
  const rest = difference(full, usual);
  const present = pickBy(target, (value) => value !== undefined);
  return { ...rest, ...present, ...(block === 'steps' ? { steps: full['steps'] } : {}) };
}

/** Null if the fields are not enough for a monitor. */
function defaultsOf(bare: Fields): Fields | null {
  try {
    return fullInput(completeMonitor(bare as MonitorInput));
  } catch {
    return null;
  }
}

/** Equal for two inputs that complete to the same monitor; null for invalid input. */
function meaningOf(input: Fields): string | null {
  try {
    return JSON.stringify(completeMonitor(monitorInputParser.parse(input)));
  } catch {
    return null;
  }
}

/** Drops every redundant field, at any depth. */
function shortened(
  input: Fields,
  isSame: (shorter: Fields) => boolean,
  names = Object.keys(input),
): Fields {
  let shortest = input;
  for (const [name, value] of Object.entries(input)) {
    if (KEPT.includes(name) || !names.includes(name)) continue;
    const rest = pickBy(shortest, (_value, other) => other !== name);
    if (isSame(rest)) {
      shortest = rest;
    } else if (isObject(value)) {
      const whole = shortest;
      const inside = shortened(value, (shorter) => isSame({ ...whole, [name]: shorter }));
      shortest = { ...whole, [name]: inside };
    }
  }
  return shortest;
}

function fullInput({ check, policy, ...monitor }: Monitor): Fields {
  const isVoted = check.type !== 'heartbeat';
  return given({
    id: monitor.id,
    name: monitor.name,
    group: monitor.group,
    labels: monitor.labels,
    enabled: monitor.enabled,
    type: check.type,
    url: 'url' in check ? check.url : null,
    host: 'host' in check ? check.host : null,
    port: 'port' in check ? check.port : null,
    [blockName(check.type)]: blockOf(check),
    arguments: check.type === 'plugin' ? writtenArguments(check) : null,
    interval: formatDuration(monitor.intervalMs),
    timeout: formatDuration(check.timeoutMs),
    retries: check.retries.count,
    degradedAfter: check.degradedAfterMs === null ? null : formatDuration(check.degradedAfterMs),
    addresses: check.addresses ?? null,
    expect: check.expect ?? null,
    assertions: [
      ...check.assertions.map(writtenAssertion),
      ...(monitor.traffic ?? []).map(formatTrafficAssertion),
    ],
    mode: monitor.mode,
    regions: isVoted ? monitor.regions : null,
    quorum: isVoted ? policy.quorum : null,
    confirm: { rounds: policy.confirmRounds, after: formatDuration(policy.confirmAfterMs) },
    recover: { rounds: policy.recoverRounds },
    partial: policy.partialOpens ? 'incident' : 'show',
    alerts: monitor.alerts?.map(writtenAlert) ?? null,
    dependsOn: monitor.dependsOn ?? null,
    runbook: monitor.runbook,
    slo: monitor.slo === undefined ? null : writtenLevel(monitor.slo),
    anomalies: isVoted ? anomalyPolicyOf(monitor) : null,
    evidence: writtenEvidence(check),
  });
}

function writtenAlert({
  notify,
  onResolve,
  afterMs,
  remindEveryMs,
}: NonNullable<Monitor['alerts']>[number]): Fields {
  return given({
    notify,
    after: afterMs === undefined ? null : formatDuration(afterMs),
    remindEvery: remindEveryMs === undefined ? null : formatDuration(remindEveryMs),
    onResolve: onResolve ? null : false,
  });
}

/** A journey has no block: its steps are a top-level field. */
const blockName = (type: string): string => (type === 'journey' ? 'steps' : type);

function writtenEvidence(check: CheckDefinition): Fields | null {
  const http = check.type === 'journey' ? check.journey.steps[0]?.http : undefined;
  const settings = check.type === 'http' ? check.http : http;
  return settings === undefined ? null : { captureBody: settings.captureBody ?? 'hash' };
}

/** The input form of the type-specific block. */
function blockOf(check: CheckDefinition): Fields | Fields[] | string {
  switch (check.type) {
    case 'http':
      return writtenHttp(check.http);
    case 'grpc':
      return { ...withoutNull(check.grpc), ...(check.grpc.tls === null ? { tls: false } : {}) };
    case 'plugin':
      return check.plugin.name;
    case 'heartbeat':
      return writtenHeartbeat(check.heartbeat);
    case 'tcp':
      return withoutNull(check.tcp);
    case 'tls':
      return withoutNull(check.tls);
    case 'dns':
      return withoutNull(check.dns);
    case 'icmp':
      return withoutNull(check.icmp);
    case 'websocket':
      return withoutNull(check.websocket);
    case 'smtp':
      return withoutNull(check.smtp);
    case 'journey':
      return writtenSteps(check);
  }
}

function writtenHeartbeat(heartbeat: HeartbeatCheck['heartbeat']): Fields {
  const { graceMs, maxRunMs } = heartbeat;
  const when =
    'cron' in heartbeat
      ? { cron: heartbeat.cron, timezone: heartbeat.timezone }
      : { period: formatDuration(heartbeat.periodMs) };
  return {
    ...when,
    grace: formatDuration(graceMs),
    ...(maxRunMs === undefined ? {} : { maxRuntime: formatDuration(maxRunMs) }),
  };
}

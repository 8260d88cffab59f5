/** Uptime Kuma's `monitor_*` series, for Home Assistant's integration and for dashboards that were made for Kuma. */
import { hash } from 'node:crypto';
import {
  checkKindOf,
  serviceEndpointsOf,
  isProbed,
  DAY_MS,
  type CheckType,
  type Monitor,
  uuid7Time,
} from '@trustmonitor/protocol';
import { COORDINATOR_VERSION } from '../../platform/runtime/version.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import { gauge, sampleOf, type Family, type Labels, type Sample } from './exposition.ts';
import type { KumaWindow } from './kuma-windows.ts';
import type { Seen } from './newest-results.ts';

export interface KumaMonitor {
  readonly stored: StoredMonitor;
  readonly labels: Labels;
  readonly isInMaintenance: boolean;
  /** The latest result of each region; none if another coordinator decides the monitor. */
  readonly seen: readonly Seen[];
}

const STATUS = { down: 0, up: 1, pending: 2, maintenance: 3 } as const;

/** Kuma's names, where they differ. */
const TYPES: Readonly<Partial<Record<CheckType, string>>> = {
  tcp: 'port',
  icmp: 'ping',
  heartbeat: 'push',
  composite: 'group',
  grpc: 'grpc-keyword',
  websocket: 'websocket-upgrade',
  browser: 'real-browser',
};

export function kumaFamilies(
  monitors: readonly KumaMonitor[],
  windows: readonly KumaWindow[],
  nowMs: number,
): Family[] {
  // Samples are made as they are written, which is in slices.
  function* each(read: (monitor: KumaMonitor) => number | null): Iterable<Sample> {
    for (const monitor of monitors) yield* sampleOf(monitor.labels, read(monitor));
  }
  const labelsById = new Map(monitors.map(({ stored, labels }) => [stored.definition.id, labels]));
  function* eachWindow(figure: 'uptime' | 'meanSeconds'): Iterable<Sample> {
    for (const one of windows) {
      const labels = labelsById.get(one.monitor);
      if (labels !== undefined) yield* sampleOf({ ...labels, window: one.window }, one[figure]);
    }
  }
  const [major = '', minor = '', patch = ''] = COORDINATOR_VERSION.split(/[.-]/);
  return [
    // Home Assistant reads `major` as a number, and fails without it.
    gauge('app_version', 'The version of TrustMonitor.', [
      { labels: { version: COORDINATOR_VERSION, major, minor, patch }, value: 1 },
    ]),
    gauge('monitor_status', '0 down, 1 up, 2 undecided, 3 in maintenance.', each(statusOf)),
    gauge('monitor_response_time', 'The latest latency in ms; -1 without one.', each(latencyMs)),
    gauge('monitor_uptime_ratio', 'The uptime in the window, from 0 to 1.', eachWindow('uptime')),
    gauge(
      'monitor_response_time_seconds',
      'The mean latency in the window.',
      eachWindow('meanSeconds'),
    ),
    gauge(
      'monitor_cert_days_remaining',
      'Whole days until the certificate expires.',
      each((monitor) => daysLeft(monitor, nowMs)),
    ),
    gauge('monitor_cert_is_valid', 'Whether the certificate verifies.', each(isCertificateValid)),
  ];
}

/** Clients need every label, take "null" for none, and need a number as the id. */
export function labelsOf({ id, name, labels, check }: Monitor): Labels {
  // Prometheus drops an empty label, so Kuma gives a tag without a value its name.
  const tags = Object.entries(labels)
    .map(([key, value]) => [key.replace(/\W/g, '').replace(/^[\d_]+/, ''), value || key] as const)
    .filter(([key]) => key !== '' && key !== 'window');
  const [service] = serviceEndpointsOf(check);
  return {
    ...Object.fromEntries(tags),
    monitor_id: String(hash('sha256', id, 'buffer').readUIntBE(0, 6)),
    monitor_name: name,
    monitor_type: TYPES[checkKindOf(check).type] ?? checkKindOf(check).type,
    monitor_url: ('url' in check && check.url) || 'null',
    monitor_hostname: 'host' in check ? check.host : (service?.host ?? 'null'),
    monitor_port: String('port' in check ? check.port : (service?.port ?? null)),
  };
}

function statusOf({ stored, isInMaintenance }: KumaMonitor): number {
  const { verdict, openIncident, isWaiting } = stored;
  if (isInMaintenance) return STATUS.maintenance;
  if (verdict === 'down' || openIncident !== null) return STATUS.down;
  return !isWaiting && (verdict === 'up' || verdict === 'degraded') ? STATUS.up : STATUS.pending;
}

function latencyMs({ stored, seen }: KumaMonitor): number {
  const { check } = stored.definition;
  if (stored.verdict === 'down' || !isProbed(check) || check.expect === 'down') return -1;
  const passed = newest(seen.filter(({ outcome }) => outcome === 'up'));
  return passed === undefined ? -1 : Math.round(passed.phases.totalUs / 1_000);
}

const withCertificate = ({ seen }: KumaMonitor): Seen | undefined =>
  newest(seen.filter(({ certificateExpiresAtMs }) => certificateExpiresAtMs !== null));

function daysLeft(monitor: KumaMonitor, nowMs: number): number | null {
  const seen = withCertificate(monitor);
  const endsAtMs = seen?.chainExpiresAtMs ?? seen?.certificateExpiresAtMs ?? null;
  return endsAtMs === null ? null : Math.floor((endsAtMs - nowMs) / DAY_MS);
}

function isCertificateValid(monitor: KumaMonitor): number | null {
  const seen = withCertificate(monitor);
  return seen === undefined ? null : Number(seen.chainExpiresAtMs !== null);
}

const newest = (seen: readonly Seen[]): Seen | undefined =>
  seen.toSorted((a, b) => uuid7Time(a.round) - uuid7Time(b.round)).at(-1);

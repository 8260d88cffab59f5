/**
 * Probe metrics, named as in https://github.com/prometheus/blackbox_exporter so that its dashboards and
 * alerts keep working. `monitor` and `region` replace `instance`.
 */
import { uuid7Time, type CheckDefinition, type Step } from '@trustmonitor/protocol';
import { gauge, type Family, type Labels, type Sample } from './exposition.ts';
import type { Seen } from './newest-results.ts';

/** A region's latest result for one monitor. */
export interface ShownProbe {
  readonly monitor: string;
  readonly region: string;
  readonly kind: CheckDefinition['type'];
  /** False with `expect: down`, whose healthy check waits out its timeout. */
  readonly isTimed: boolean;
  readonly seen: Seen;
}

/** A value with any extra labels; null if it does not apply to the probe. */
type Reading = Sample | number | null;

interface ProbeFamily {
  readonly name: string;
  /** The check type that has it, if not all do. */
  readonly only?: ShownProbe['kind'];
  readonly isResponseTime?: true;
  readonly help: string;
  readonly read: (seen: Seen) => Reading | readonly Reading[];
}

const FAMILIES: readonly ProbeFamily[] = [
  {
    name: 'probe_success',
    help: 'Whether the newest probe of a region succeeded; absent where it abstained.',
    read: ({ outcome }) => (outcome === 'abstain' ? null : Number(outcome === 'up')),
  },
  {
    name: 'probe_duration_seconds',
    isResponseTime: true,
    help: 'How long the newest probe took.',
    read: ({ phases }) => seconds(phases.totalUs),
  },
  {
    name: 'probe_failure_info',
    help: 'Why the newest probe failed or abstained; absent where it succeeded.',
    read: ({ failure }) => (failure === null ? null : { labels: { class: failure }, value: 1 }),
  },
  {
    name: 'probe_dns_lookup_time_seconds',
    help: 'How long the name took to resolve.',
    read: ({ phases }) => seconds(phases.resolveUs),
  },
  {
    name: 'probe_ip_protocol',
    help: 'Version of IP that was probed over, 4 or 6.',
    read: ({ family }) => family,
  },
  {
    name: 'probe_http_status_code',
    only: 'http',
    help: 'Status of the HTTP answer; 0 without one.',
    read: ({ status }) => status ?? 0,
  },
  {
    name: 'probe_http_duration_seconds',
    only: 'http',
    help: 'Duration of the HTTP request by phase; phases that were not reached are absent.',
    read: ({ phases }) => [
      phase('resolve', phases.resolveUs),
      phase('connect', phases.connectUs),
      phase('tls', phases.tlsUs),
      phase('processing', phases.processingUs),
      phase('transfer', phases.transferUs),
    ],
  },
  {
    name: 'probe_http_version',
    only: 'http',
    help: 'Version of HTTP of the answer: 1, 1.1 or 2.',
    read: ({ httpVersion }) => (httpVersion !== null ? Number(httpVersion) : null),
  },
  {
    name: 'probe_http_redirects',
    only: 'http',
    help: 'How many redirects were followed.',
    read: ({ redirects }) => redirects,
  },
  {
    name: 'probe_http_content_length',
    only: 'http',
    help: 'Length of the HTTP content as the answer announces it; -1 where it does not.',
    read: ({ status, contentLength }) => (status !== null ? (contentLength ?? -1) : null),
  },
  {
    name: 'probe_http_uncompressed_body_length',
    only: 'http',
    help: 'Length of the HTTP content after decompression, in bytes.',
    read: ({ bodyBytes }) => bodyBytes,
  },
  {
    name: 'probe_http_ssl',
    only: 'http',
    help: 'Whether the HTTP answer came over TLS.',
    read: ({ status, tlsVersion }) => (status !== null ? Number(tlsVersion !== null) : null),
  },
  {
    name: 'probe_dns_duration_seconds',
    only: 'dns',
    help: 'Duration of the DNS request by phase; phases that were not reached are absent.',
    read: ({ phases }) => [
      phase('resolve', phases.resolveUs),
      phase('connect', phases.connectUs),
      phase('request', phases.processingUs),
    ],
  },
  {
    name: 'probe_icmp_duration_seconds',
    only: 'icmp',
    help: 'Duration of the ICMP request by phase; rtt is the mean of the packets that came back.',
    read: ({ phases, pingMeanUs }) => [
      phase('resolve', phases.resolveUs),
      phase('rtt', pingMeanUs),
    ],
  },
  {
    name: 'probe_ssl_earliest_cert_expiry',
    help: 'When the first of the certificates expires, in seconds since 1970.',
    read: ({ certificateExpiresAtMs: at }) => (at === null ? null : at / 1_000),
  },
  {
    name: 'probe_ssl_last_chain_expiry_timestamp_seconds',
    help: 'When the verified chain of certificates expires, in seconds since 1970.',
    read: ({ chainExpiresAtMs: at }) => (at === null ? null : at / 1_000),
  },
  {
    name: 'probe_tls_version_info',
    help: 'Version of TLS that was used.',
    // As blackbox_exporter spells it: "TLS 1.3", where Node has "TLSv1.3".
    read: ({ tlsVersion }) =>
      tlsVersion === null
        ? null
        : { labels: { version: tlsVersion.replace('TLSv', 'TLS ') }, value: 1 },
  },
  {
    name: 'trustmonitor_step_success',
    help: 'Whether a step of a journey or a browser check passed; absent if it did not run.',
    read: perStep(({ outcome }) => Number(outcome === 'up')),
  },
  {
    name: 'trustmonitor_step_duration_seconds',
    help: 'How long a step took.',
    read: perStep(({ phases }) => seconds(phases.totalUs)),
  },
  {
    name: 'trustmonitor_step_http_status_code',
    help: "Status of a step's HTTP answer; absent without one.",
    read: perStep(({ status }) => status),
  },
  {
    name: 'trustmonitor_plugin_measurement',
    help: 'What a plugin, a browser or a ping measured: in seconds, bytes, percent or a custom unit, as `unit` says.',
    read: ({ measurements }) =>
      measurements.map(({ name, value, unit }) => ({
        labels: { name, unit },
        value: Number(value),
      })),
  },
  {
    name: 'trustmonitor_value',
    help: "A number among the monitor's `values`: in seconds, bytes or percent if `unit` says so.",
    read: ({ values = [] }) =>
      values.map(({ name, value, unit }) => ({ labels: { name, unit }, value: Number(value) })),
  },
  {
    name: 'trustmonitor_probe_timestamp_seconds',
    help: 'When the round of the newest probe was opened, in seconds since 1970.',
    read: ({ round }) => uuid7Time(round) / 1_000,
  },
];

export function probeFamilies(probes: readonly ShownProbe[]): Family[] {
  return FAMILIES.map((family) => gauge(family.name, family.help, samplesOf(probes, family)));
}

function* samplesOf(
  probes: readonly ShownProbe[],
  { only, isResponseTime, read }: ProbeFamily,
): Iterable<Sample> {
  for (const { monitor, region, kind, isTimed, seen } of probes) {
    if (only !== undefined && kind !== only) continue;
    if (isResponseTime && !isTimed) continue;
    const readings = read(seen);
    for (const reading of isMany(readings) ? readings : [readings]) {
      if (reading !== null) yield withLabels(reading, { monitor, region });
    }
  }
}

function isMany(readings: Reading | readonly Reading[]): readings is readonly Reading[] {
  return Array.isArray(readings);
}

function withLabels(reading: Sample | number, labels: Labels): Sample {
  if (typeof reading === 'number') return { labels, value: reading };
  return { ...reading, labels: { ...labels, ...reading.labels } };
}

/** A browser check's steps may have equal names, so `position` tells them apart. */
function perStep(read: (step: Step) => number | null): ProbeFamily['read'] {
  return ({ steps }) =>
    steps.map((step, i) => {
      const value = step.outcome === 'abstain' ? null : read(step);
      return value === null ? null : { labels: { step: step.name, position: `${i + 1}` }, value };
    });
}

function phase(name: string, us: number | null = null): Sample | null {
  return us === null ? null : { labels: { phase: name }, value: us / 1_000_000 };
}

function seconds(us: number | null = null): number | null {
  return us === null ? null : us / 1_000_000;
}

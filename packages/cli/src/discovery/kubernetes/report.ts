/** Writes outcomes where `kubectl` shows them: the status of a Monitor, and events of any object. */
import { isTrustMonitorError, type MonitorResource } from '@trustmonitor/protocol';
import { hasStatus, type Endpoint } from '../endpoint.ts';
import type { Outcome } from '../source.ts';
import { MISSING } from '../wanted.ts';
import { MONITOR, pathOf, type Kind, type KubeObject } from './kinds.ts';

/** Clusters keep events for an hour by default. */
const REPEAT_MS = 1_800_000;
const MAX_MESSAGE_CHARS = 1_000;

export interface Reported extends Omit<Outcome, 'object'> {
  readonly kind: Kind;
  readonly object: KubeObject;
}

interface Status {
  readonly conditions?: readonly Readonly<Record<string, unknown>>[];
  readonly [field: string]: unknown;
}

const now = (): string => new Date().toISOString().replace(/\.\d+/, '');
const messageOf = ({ problems }: Reported) => problems.join('; ').slice(0, MAX_MESSAGE_CHARS);

export class Reporter {
  readonly #cluster: Endpoint;
  /** When each current problem was last sent. */
  #sentMs = new Map<string, number>();

  constructor(cluster: Endpoint) {
    this.#cluster = cluster;
  }

  /** Returns what could not be written. */
  async report(all: readonly Reported[]): Promise<string[]> {
    const failures: string[] = [];
    const sentMs = new Map<string, number>();
    for (const one of all) {
      try {
        if (one.kind === MONITOR) await this.#writeStatus(one);
        if (one.problems.length > 0) await this.#warn(one, sentMs);
      } catch (error) {
        if (!isTrustMonitorError(error)) throw error;
        // The object was deleted meanwhile.
        if (hasStatus(error, 404)) continue;
        failures.push(error.message);
        // Each further object would wait for the same failure.
        if (error.cause !== undefined) break;
      }
    }
    if (all.every(({ monitors }) => monitors !== null)) this.#sentMs = sentMs;
    return failures;
  }

  async #writeStatus(reported: Reported): Promise<void> {
    const { metadata, status: before = {} } = reported.object as KubeObject<unknown, Status>;
    const status = statusOf(reported, before);
    const isSame = (name: string) => flat(status[name]) === flat(before[name]);
    if (Object.keys(status).every(isSame)) return;
    const path = `${pathOf(MONITOR, metadata.namespace)}/${metadata.name}/status`;
    await this.#cluster.json(path, { method: 'PATCH', body: { status } });
  }

  async #warn(reported: Reported, sentMs: Map<string, number>): Promise<void> {
    const { name, namespace, uid } = reported.object.metadata;
    const { name: kind, apiVersion } = reported.kind;
    const message = messageOf(reported);
    const key = `${uid} ${message}`;
    const lastMs = this.#sentMs.get(key) ?? -Infinity;
    if (performance.now() - lastMs < REPEAT_MS) return void sentMs.set(key, lastMs);
    const body = {
      metadata: { generateName: 'trustmonitor-' },
      involvedObject: { apiVersion, kind, name, namespace, uid },
      type: 'Warning',
      reason: 'MonitorRefused',
      message,
      source: { component: 'trustmonitor' },
      firstTimestamp: now(),
      lastTimestamp: now(),
      count: 1,
    };
    await this.#cluster.json(`/api/v1/namespaces/${namespace}/events`, { method: 'POST', body });
    sentMs.set(key, performance.now());
  }
}

/** Compares regardless of the order of keys, and of null or absent. */
const flat = (value: unknown): string =>
  JSON.stringify(value ?? null, ['type', 'status', 'reason', 'message', 'observedGeneration']);

/** A merge patch, in which null removes a field. */
function statusOf(reported: Reported, before: Status): Status {
  const { monitors, problems, object } = reported;
  if (monitors === null) return { verdict: 'unknown' };
  const monitor = monitors.find(({ labels }) => !(MISSING in labels)) ?? monitors[0];
  const status = problems.length === 0 ? 'True' : 'False';
  const [last] = before.conditions ?? [];
  const condition = {
    type: 'Applied',
    status,
    reason: problems.length === 0 ? 'Applied' : 'MonitorRefused',
    message: messageOf(reported),
    observedGeneration: object.metadata.generation,
    lastTransitionTime: last?.status === status ? last.lastTransitionTime : now(),
  };
  return {
    id: monitor?.id ?? null,
    verdict: monitor === undefined ? 'unknown' : verdictOf(monitor),
    incident: monitor?.openIncident ?? null,
    conditions: [condition],
  };
}

const verdictOf = ({ enabled, shown }: MonitorResource): string =>
  enabled ? (shown.state ?? 'pending') : 'paused';

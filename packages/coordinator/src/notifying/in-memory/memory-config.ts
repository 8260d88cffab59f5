/** The router's configuration while PostgreSQL cannot be written: the last snapshot, and what memory has learnt since. */
import {
  FIRST_MEMORY_EVENT,
  type AlertChange,
  type AlertFacts,
  type RoutingConfig,
  type Subject,
} from '@trustmonitor/alerting';
import type { AlertState } from '@trustmonitor/alerting/routing';
import type { Ack } from './news.ts';
import type { Snapshot } from './snapshot.ts';

interface SinceSnapshot {
  /** By monitor. */
  readonly subjects: ReadonlyMap<string, Subject>;
  /** By alert. */
  readonly acks: ReadonlyMap<string, Ack>;
  /** The events that wait for the router. */
  readonly events: readonly AlertChange[];
  readonly failingChannels: readonly string[];
  readonly findAlert: (key: string) => AlertState | undefined;
}

export function buildConfig(snapshot: Snapshot, since: SinceSnapshot, atMs: number): RoutingConfig {
  const { routing, conditions, subjects: stored } = snapshot;
  const subjects = new Map([...since.subjects, ...stored]);
  const alerts = [...subjects.values()].map((subject) => subject.alerts);
  const ackEndsMs = new Map(conditions.ackEndsMs);
  for (const [key, { untilMs }] of since.acks) {
    if (untilMs === null) ackEndsMs.delete(key);
    else ackEndsMs.set(key, untilMs);
  }
  const config = routing.configAt(atMs, { alerts, failing: since.failingChannels });
  // An event since then has newer regions than the database had.
  const regionsDown = new Map(
    [...conditions.regionsDown].filter(
      ([key]) => (since.findAlert(key)?.newest ?? 0) < FIRST_MEMORY_EVENT,
    ),
  );
  for (const { step, facts } of since.events) if (step === 'updated') regionsDown.delete(facts.key);
  const { burns, failing, excused } = conditions;
  return { ...config, ...burns, failing, excused, subjects, ackEndsMs, regionsDown };
}

/** A monitor's settings, as an alert's facts have them. */
export function toSubject(
  { monitor, dependsOn, settleMs, alerts }: AlertFacts,
  { memberships, clients }: Snapshot,
): Subject {
  const teams = memberships.get(monitor?.id ?? '') ?? [];
  const client = clients.get(monitor?.id ?? '');
  return {
    revision: '',
    life: 'watched',
    monitor: monitor && { ...monitor, teams, ...(client && { client }) },
    dependsOn,
    settleMs,
    alerts,
  };
}

/** A turn in progress, which each step reads and changes. It works on copies, and never mutates the input state. */
import { LIVES } from '../monitor-lifecycle/life.ts';
import type { Index } from './grouping/outage-index.ts';
import type { RoutingContext } from './holds/context.ts';
import { findFailure } from './holds/dependencies.ts';
import type { AlertState, MonitorMemory } from './model/alert.ts';
import type { RoutingConfig } from './model/config.ts';
import type { AlertChange, AlertFacts } from './model/facts.ts';
import type { GroupState, Send } from './model/message.ts';
import type { InheritedAck } from './model/state.ts';

export interface Turn extends RoutingContext {
  /** The first step adds the spares. */
  config: RoutingConfig;
  readonly news: readonly AlertChange[];
  readonly alerts: Map<string, AlertState>;
  readonly batches: Map<string, GroupState>;
  readonly monitors: Map<string, MonitorMemory>;
  /** Each monitor's open incident. An older one may have ended without being notified yet. */
  readonly incidents: Map<string, AlertFacts>;
  /** By monitor, the keys of the warnings that an incident would continue. */
  readonly warnings: Index;
  /** The keys of the alerts that have got a new team in this turn. */
  readonly moved: Set<string>;
  readonly sends: Send[];
  readonly ended: AlertState[];
  readonly inheritedAcks: InheritedAck[];
  /** The earliest timer of each alert that has one, by its key, and under null that of anything else. */
  readonly timersMs: Map<string | null, number>;
}

/** Asks for a turn at that time, if there is one. */
export function wakeAt({ timersMs }: Turn, atMs: number | null, alert?: AlertState): void {
  const key = alert?.facts.key ?? null;
  if (atMs !== null && atMs < (timersMs.get(key) ?? Infinity)) timersMs.set(key, atMs);
}

/** For a change that leaves alone whether and where the alert's monitor fails. */
export function setAlert({ alerts }: Turn, alert: AlertState): void {
  alerts.set(alert.facts.key, alert);
}

/** For any change. It also notes what the alert's dependents must know. */
export function putAlert(turn: Turn, alert: AlertState): void {
  setAlert(turn, alert);
  const { causes, incidents, config } = turn;
  const { key, kind, monitor, dependsOn } = alert.facts;
  if (monitor === null) return;
  const failure = isDown(alert) || alert.continuedAs ? null : findFailure(alert, config);
  if (failure !== null && isWatched(monitor.id, config)) causes.failsInRegions(key, failure);
  else causes.endInRegions(key, monitor.id);
  if (kind !== 'incident') return;
  if (alert.over === null) incidents.set(monitor.id, alert.facts);
  else if (incidents.get(monitor.id)?.key === key) incidents.delete(monitor.id);
  else return;
  if (isDown(alert) && isWatched(monitor.id, config)) causes.down({ monitor, dependsOn });
  else causes.up(monitor.id);
}

/** The open incident of the alert's monitor. */
export const findIncident = (
  { alerts, incidents }: Turn,
  { monitor }: AlertFacts,
): AlertState | undefined => alerts.get(incidents.get(monitor?.id ?? '')?.key ?? '');

export function isWatched(monitor: string, { subjects }: RoutingConfig): boolean {
  const subject = subjects.get(monitor);
  return subject === undefined || LIVES[subject.life].inhibits;
}

export const isDown = ({ facts: { verdict }, over }: AlertState): boolean =>
  over === null && verdict === 'down';

/** Long work, which yields wherever its caller may pause. */
export type Sliced<Result> = Generator<void, Result>;

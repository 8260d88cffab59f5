/**
 * A monitor with a long interval is slow to see that its outage has ended. So it is checked again just before a step wakes
 * somebody, and the step waits while a recovery is being confirmed. No step waits for the check itself.
 */
import type { AlertState } from '../model/alert.ts';
import type { DependencyQuestion, RoutingConfig } from '../model/config.ts';
import { isPending, type Suppression } from '../model/receiver.ts';
import type { RoutingState } from '../model/state.ts';
import { listPageTimes } from './clock.ts';

const AHEAD_MS = 20_000;
/** A monitor that confirms a recovery sooner needs no help. */
const SLOW_MS = 90_000;
/** A wide outage must not set off a storm of checks. */
const MAX_AT_ONCE = 100;

/** Undefined if its steps wait for no check. A person who escalates by hand wants somebody paged. */
function findMonitor({ facts, over, escalated }: AlertState): string | undefined {
  const isSlow = facts.kind === 'incident' && facts.settleMs > SLOW_MS;
  return isSlow && over === null && escalated === undefined ? facts.monitor?.id : undefined;
}

const PREFIX = 'recheck ';
const nameQuestion = (monitor: string): string => PREFIX + monitor;

/** The monitors whose recheck has passed. */
export function listRecovering({ answers }: RoutingConfig): Set<string> {
  const passed = [...(answers ?? [])].filter(
    ([key, one]) => one.isRecovering && key.startsWith(PREFIX),
  );
  return new Set(passed.map(([key]) => key.slice(PREFIX.length)));
}

export function listRechecks({ alerts }: RoutingState, atMs: number): DependencyQuestion[] {
  const all = [...alerts.values()].flatMap((alert): DependencyQuestion[] => {
    const monitor = findMonitor(alert);
    if (monitor === undefined) return [];
    const times = alert.receivers
      .filter((one) => isPending(one) && one.hold?.kind === 'escalation')
      .flatMap((one) => listPageTimes(alert, one, atMs).slice(0, 1));
    const sinceMs = Math.min(...times) - AHEAD_MS;
    if (sinceMs > atMs) return [];
    return [
      { key: nameQuestion(monitor), dependency: monitor, teams: [], sinceMs, isRecheck: true },
    ];
  });
  return all.slice(0, MAX_AT_ONCE);
}

/** For a step that was due at `dueMs`. */
export function awaitRecoveryBeforeStep(
  alert: AlertState,
  dueMs: number,
  { config, atMs }: { readonly config: RoutingConfig; readonly atMs: number },
): Suppression | null {
  const monitor = findMonitor(alert);
  const untilMs = dueMs + alert.facts.settleMs;
  if (monitor === undefined || atMs >= untilMs) return null;
  if (config.answers?.get(nameQuestion(monitor))?.isRecovering !== true) return null;
  const why = 'its last check passed; notified unless it has recovered by then';
  return { kind: 'escalation', why, by: null, untilMs };
}

/** Remembers when a monitor recovered, so that its dependents and symptoms get time to follow. */
import { LIVES } from '../../monitor-lifecycle/life.ts';
import { CALM } from '../holds/flapping.ts';
import { wakesSomebody } from '../holds/inhibition.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import { isDown, isWatched, type Turn } from '../turn-state.ts';
import { endFlapping } from './flapping-alerts.ts';

/** Paused and deleted monitors neither flap nor recover, but their last incident still explains. */
export function recallMonitor(turn: Turn, [monitor, memory]: [string, MonitorMemory]): void {
  const { config, monitors, causes } = turn;
  const subject = config.subjects.get(monitor);
  if (subject !== undefined && LIVES[subject.life].notifications === 'ended') {
    if (memory.flappingSinceMs !== null) endFlapping(turn, monitor, memory);
    const { changes, recoveredAtMs, incidentEndedAtMs } = memory;
    if (incidentEndedAtMs === undefined) monitors.delete(monitor);
    else if (changes.length > 0 || recoveredAtMs !== null)
      monitors.set(monitor, { ...CALM, incidentEndedAtMs });
  } else if (memory.recoveredAtMs !== null) {
    const known = subject?.monitor ?? { id: monitor, group: null, labels: {} };
    causes.recovered(known, memory.recoveredAtMs);
  }
}

/** Call after each event. A monitor has recovered when its incident is resolved, or only partial. */
export function noteRecovery(turn: Turn, before: AlertState, after: AlertState): void {
  const { kind, monitor } = after.facts;
  if (kind !== 'incident' || monitor === null) return;
  const { atMs, config, monitors, causes } = turn;
  const remember = (more: Partial<MonitorMemory>) =>
    monitors.set(monitor.id, { ...(monitors.get(monitor.id) ?? CALM), ...more });
  if (before.over === null && after.over !== null) remember({ incidentEndedAtMs: atMs });
  if (!isDown(before) || isDown(after) || !isWatched(monitor.id, config)) return;
  const isAnswered = (before.acknowledged ?? turn.suppressAlert(before)) !== null;
  const wasUnnoticed = !isAnswered && !wakesSomebody(before, turn);
  remember({ recoveredAtMs: atMs, wasUnnoticed });
  causes.recovered(monitor, atMs);
}

/** Who is notified of an Uptime Kuma monitor: its own notifications, and those of the groups above it. */
import type { AddNote } from '../notes.ts';
import { given, isTrue, listOf, numberOf, type Fields } from '../values.ts';
import type { KumaChannels } from './notifications.ts';

const WEEK_S = 604_800;
const MAX_ALERTS = 16;

/** In seconds. Kuma reports down after its retries, each one retry interval apart. */
export const retryingOf = (monitor: Fields): number =>
  (numberOf(monitor['maxretries']) ?? 0) *
  (numberOf(monitor['retry_interval']) || (numberOf(monitor['interval']) ?? 60));

function reminderOf(monitor: Fields): string | null {
  const beats = numberOf(monitor['resend_interval']) ?? 0;
  const seconds = beats * (numberOf(monitor['interval']) ?? 60);
  return beats === 0 ? null : `${Math.min(WEEK_S, Math.max(60, seconds))}s`;
}

/** A group is down when a member is, after retries of its own. `groups` begins with the innermost. */
export function alertsOf(
  monitor: Fields,
  groups: readonly Fields[],
  { idOf }: KumaChannels,
  note: AddNote,
): Fields[] {
  const alerts = new Map<string, Fields>();
  let delay = 0;
  for (const one of [monitor, ...groups]) {
    if (one !== monitor && isTrue(one['upside_down'])) break;
    if (one !== monitor) delay += retryingOf(one);
    const after = delay === 0 ? null : `${Math.min(WEEK_S, delay)}s`;
    const remindEvery = reminderOf(one);
    for (const id of listOf(one['notifications'])) {
      const notify = idOf.get(numberOf(id) ?? 0);
      if (notify === undefined) {
        note('uses a notification that was left out', 'recipient');
        continue;
      }
      const earliest = alerts.get(notify) ?? { notify, after };
      alerts.set(
        notify,
        given({ ...earliest, remindEvery: earliest['remindEvery'] ?? remindEvery }),
      );
    }
  }
  const excess = [...alerts.keys()].slice(MAX_ALERTS);
  if (excess.length > 0) {
    note(`does not notify ${excess.join(', ')}: \`alerts\` has at most ${MAX_ALERTS}`, 'recipient');
  }
  return [...alerts.values()].slice(0, MAX_ALERTS);
}

/** A group becomes a field of its monitors, which take over its notifications. */
export function noteGroup(group: Fields, note: AddNote): void {
  const isInverted = isTrue(group['upside_down']);
  const notifies = listOf(group['notifications']).map(String).length > 0;
  if (isInverted) {
    note(
      'is upside down, so its monitors do not notify its channels, or those of the groups above it',
      'recipient',
    );
  } else if (notifies) note('is a group: each of its monitors notifies its channels', 'remark');
}

/**
 * The changes that users can make to a monitor, and their effect on an open incident. A test keeps
 * the table in `docs/edits.md` equal to this.
 */
import { LIVES, type Closing, type Life, type Meaning, type Notifications } from './life.ts';

interface Change {
  readonly from: Life;
  readonly to: Life;
  /** Which settings the change affects. */
  readonly edits: 'checks' | 'notifications' | null;
  /** Overrides how the new state counts the outage's time. */
  readonly time?: Meaning['time'];
}

const CHANGES = {
  pause: { from: 'watched', to: 'paused', edits: null },
  resume: { from: 'paused', to: 'watched', edits: null },
  'edit-target': { from: 'watched', to: 'watched', edits: 'checks' },
  'edit-alerts': { from: 'watched', to: 'watched', edits: 'notifications' },
  'edit-quorum': { from: 'watched', to: 'watched', edits: 'checks' },
  delete: { from: 'watched', to: 'deleted', edits: null },
  'rename-channel': { from: 'watched', to: 'watched', edits: 'notifications' },
  silence: { from: 'watched', to: 'silenced', edits: null },
  // Only notice that was given before the first failing round excuses an outage.
  maintenance: { from: 'watched', to: 'maintained', edits: null, time: 'measured' },
  'drain-region': { from: 'watched', to: 'drained', edits: 'checks' },
} satisfies Record<string, Change>;

export type ChangeName = keyof typeof CHANGES;

export const CHANGE_NAMES = Object.keys(CHANGES) as readonly ChangeName[];

export interface Effect {
  /** `none`: the previous state has closed it already. */
  readonly incident: 'open' | 'none' | Closing;
  /** Reminders, escalations and updates. */
  readonly notifications: Notifications;
  readonly sloAlerts: Notifications;
  readonly time: Meaning['time'];
  readonly edits: Change['edits'];
}

export function effectOf(name: ChangeName): Effect {
  const { from, to, edits, time = LIVES[to].time }: Change = CHANGES[name];
  const { incident, notifications, sloAlerts } = LIVES[to];
  const isClosed = LIVES[from].incident !== 'open';
  return { incident: isClosed ? 'none' : incident, notifications, sloAlerts, time, edits };
}

/**
 * A monitor's lifecycle: the state machine that defines what each state means for an open incident,
 * for notifications, and for uptime and SLOs.
 *
 *     watched    -- silenced ---------------------> silenced    -- the silence ends -------> watched
 *     watched    -- maintenance begins -----------> maintained  -- maintenance ends -------> watched
 *     watched    -- only drained regions see it --> drained     -- another sees it too ----> watched
 *     any        -- paused -----------------------> paused      -- resumed ----------------> watched
 *     any        -- deleted ----------------------> deleted
 *
 * An edit keeps the state, and applies from the next check or notification. The effect of each change
 * is in `changes.ts`.
 */

/** Why an incident is closed without a recovery. */
export type Closing = 'paused' | 'deleted';

export type Life = 'watched' | 'silenced' | 'maintained' | 'drained' | 'paused' | 'deleted';

export type Notifications = 'sent' | 'held' | 'ended';

/** A state's effect on incidents, notifications and uptime. */
export interface Meaning {
  /** An open incident stays open, or is closed by a signed step that gives this reason. */
  readonly incident: 'open' | Closing;
  /** For an open incident. Held notifications are sent when the state ends. */
  readonly notifications: Notifications;
  /** For an error budget that only this monitor spends. */
  readonly sloAlerts: Notifications;
  /**
   * How time in this state counts for uptime and SLOs. A maintenance window can override `excluded`
   * with `counted`.
   */
  readonly time: 'measured' | 'excluded' | 'not measured';
  /** Whether a failure holds back the alerts of monitors that depend on it. */
  readonly inhibits: boolean;
}

export const LIVES: Readonly<Record<Life, Meaning>> = {
  watched: {
    incident: 'open',
    notifications: 'sent',
    sloAlerts: 'sent',
    time: 'measured',
    inhibits: true,
  },
  silenced: {
    incident: 'open',
    notifications: 'held',
    sloAlerts: 'held',
    time: 'measured',
    inhibits: true,
  },
  maintained: {
    incident: 'open',
    notifications: 'held',
    sloAlerts: 'held',
    time: 'excluded',
    inhibits: true,
  },
  drained: {
    incident: 'open',
    notifications: 'held',
    sloAlerts: 'sent',
    time: 'measured',
    inhibits: true,
  },
  paused: {
    incident: 'paused',
    notifications: 'ended',
    sloAlerts: 'ended',
    time: 'not measured',
    inhibits: false,
  },
  deleted: {
    incident: 'deleted',
    notifications: 'ended',
    sloAlerts: 'ended',
    time: 'not measured',
    inhibits: false,
  },
};

/** The state of a stored monitor; pass null for a deleted one. */
export function lifeOf(monitor: { readonly enabled: boolean } | null): Life {
  if (monitor === null) return 'deleted';
  return monitor.enabled ? 'watched' : 'paused';
}

/** Why entering this state closes an open incident; null if it stays open. */
export function closingOf(life: Life): Closing | null {
  const { incident } = LIVES[life];
  return incident === 'open' ? null : incident;
}

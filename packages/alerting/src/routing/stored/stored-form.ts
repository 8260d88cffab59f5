/**
 * The border between the model and the JSON in the database. Earlier releases read and write that JSON beside this one, so
 * its fields keep their first names. A field that this release does not know passes through unchanged.
 */
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { GroupState } from '../model/message.ts';
import { isResponder, type Receiver, type Responder, type Suppression } from '../model/receiver.ts';

type Renamed = 'role' | 'state' | 'hold' | 'destination' | 'isUnrouted' | 'nextPageAtMs';

export interface StoredReceiver extends Omit<Responder, Renamed> {
  readonly isLimited?: true;
  readonly knows: 'nothing' | 'open' | 'over';
  readonly told: number | null;
  readonly firstToldAtMs: number | null;
  readonly toldAtMs: number | null;
  readonly knowsAck: boolean;
  /** Ignored while `knowsAck` is set. */
  readonly wasAckNotified?: true | undefined;
  /** Ignored while it knows nothing. */
  readonly isCovered?: true | undefined;
  /** It only shortens a wait, because an earlier release may leave it behind after the page. */
  readonly readyAtMs?: number | undefined;
  readonly held: Suppression | null;
  readonly receiver?: string | undefined;
  readonly isLeft?: boolean | undefined;
  readonly againAtMs?: number | undefined;
}

export interface StoredAlert extends Omit<AlertState, 'receivers' | 'spared' | 'standIn'> {
  readonly tracks: readonly StoredReceiver[];
  readonly spared?: readonly StoredReceiver[] | undefined;
  /**
   * `member`, for an alert that is no incident. Earlier releases take the key of each member for the id of an incident,
   * and their router would stop at a regional outage's.
   */
  readonly regionalMember?: AlertState['member'];
}

export interface StoredGroup extends Omit<GroupState, 'destination'> {
  readonly receiver?: string | undefined;
}

/** Earlier releases did not store these fields. */
export type StoredMonitor = Omit<MonitorMemory, 'lastTurn' | 'changes'> & Partial<MonitorMemory>;

/** A spare's `settings` end with the id of its composite. */
const SPARE = /^(.*) (\S+) spare$/s;

export function fromStoredAlert({
  tracks,
  spared,
  regionalMember,
  ...alert
}: StoredAlert): AlertState {
  const [, settings, standIn] = SPARE.exec(alert.settings ?? '') ?? [];
  return {
    ...alert,
    ...(settings !== undefined && { settings, standIn }),
    ...(regionalMember && { member: regionalMember }),
    ...(spared && { spared: spared.map(fromStoredReceiver) }),
    receivers: tracks.map(fromStoredReceiver),
  };
}

export function toStoredAlert({ receivers, spared, standIn, ...alert }: AlertState): StoredAlert {
  const { member, facts, settings } = alert;
  return {
    ...alert,
    ...(standIn !== undefined && { settings: `${settings} ${standIn} spare` }),
    ...(member && facts.kind !== 'incident' && { member: undefined, regionalMember: member }),
    ...(spared && { spared: spared.map(toStoredReceiver) }),
    tracks: receivers.map(toStoredReceiver),
  };
}

function fromStoredReceiver(stored: StoredReceiver): Receiver {
  const { knows, told, firstToldAtMs, toldAtMs, knowsAck, wasAckNotified, isCovered, ...others } =
    stored;
  const { isLimited, held, receiver, isLeft, againAtMs, readyAtMs, ...same } = others;
  const state: Receiver['state'] =
    knows === 'nothing'
      ? { status: 'pending', readyAtMs }
      : {
          status: knows === 'open' ? 'firing' : 'resolved',
          eventId: told,
          firstAtMs: firstToldAtMs,
          lastAtMs: toldAtMs,
          ack: knowsAck ? 'current' : wasAckNotified ? 'earlier' : 'none',
          isDeduplicated: isCovered === true,
          readyAtMs,
        };
  const common = {
    ...same,
    // A flag that is ignored means nothing to the model, and passes through like an unknown field.
    ...(knowsAck && wasAckNotified && { wasAckNotified }),
    ...(knows === 'nothing' && isCovered && { isCovered }),
    ...(isLeft !== undefined && { isUnrouted: isLeft }),
    destination: receiver,
    state,
    hold: held,
  };
  if (!isLimited) return { ...common, role: 'responder', nextPageAtMs: againAtMs };
  const {
    afterMs: _delay,
    pages: _pages,
    remindEveryMs: _repeat,
    quietHours: _quiet,
    ...listener
  } = common;
  return { ...listener, role: 'listener' };
}

/** What earlier releases take for a listener: a receiver that nothing pages. */
const NO_PAGES = {
  isLimited: true,
  afterMs: 0,
  pages: [],
  remindEveryMs: null,
  quietHours: null,
} as const;

function toStoredReceiver(given: Receiver): StoredReceiver {
  const all = isResponder(given) ? given : { ...given, ...NO_PAGES, nextPageAtMs: undefined };
  const { role: _role, state, hold, destination, isUnrouted, nextPageAtMs, ...same } = all;
  const common = {
    ...same,
    ...(destination !== undefined && { receiver: destination }),
    ...(isUnrouted !== undefined && { isLeft: isUnrouted }),
    ...(nextPageAtMs !== undefined && { againAtMs: nextPageAtMs }),
    ...(state.readyAtMs !== undefined && { readyAtMs: state.readyAtMs }),
    held: hold,
  };
  if (state.status === 'pending') {
    const nothing = { told: null, firstToldAtMs: null, toldAtMs: null, wasAckNotified: undefined };
    return { ...common, ...nothing, knows: 'nothing', knowsAck: false };
  }
  return {
    ...common,
    knows: state.status === 'firing' ? 'open' : 'over',
    told: state.eventId,
    firstToldAtMs: state.firstAtMs,
    toldAtMs: state.lastAtMs,
    knowsAck: state.ack === 'current',
    ...(state.ack !== 'current' && { wasAckNotified: state.ack === 'earlier' || undefined }),
    isCovered: state.isDeduplicated || undefined,
  };
}

export const fromStoredGroup = ({ receiver, ...group }: StoredGroup): GroupState => ({
  ...group,
  destination: receiver,
});

export const toStoredGroup = ({ destination, ...group }: GroupState): StoredGroup => ({
  ...group,
  receiver: destination,
});

export const fromStoredMonitor = (stored: StoredMonitor): MonitorMemory => ({
  lastTurn: null,
  changes: [],
  ...stored,
});

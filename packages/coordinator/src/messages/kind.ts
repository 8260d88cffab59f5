/**
 * A kind of message: one file in `kinds/` with its payload (which webhooks get as it is) and its story
 * (which all other channels render), and one line in `story.ts`. A kind that is no alert has no payload:
 * its file writes a `Letter`.
 */
import type { Story } from '@trustmonitor/channels';
import type { LocalTime } from './local-time.ts';

/** By default, a story has its payload's summary and times, and is about the monitoring itself. */
export type Draft = Pick<Story, 'alert' | 'severity' | 'keys'> & Partial<Story>;

export interface MessageKind<Payload extends { readonly type: string }> {
  /** Each type, with the words that count it in a group: `3 opened`. */
  readonly types: Readonly<Record<Payload['type'], string>>;
  /** Payloads that an earlier release queued lack the optional fields. */
  describe(message: Payload, time: LocalTime): Draft;
}

/** A kind that passes the router. It can remind and escalate, so people must be able to stop it. */
export interface AlertKind<Payload extends { readonly type: string }> extends MessageKind<Payload> {
  /** Whether the message names an incident or a warning that its reader is asked to acknowledge. */
  isAcknowledgeable(message: Payload): boolean;
}

export interface NamedMonitor {
  readonly id: string;
  readonly name: string;
  readonly target: string;
  readonly group?: string;
  /** Absent if it has none. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Of its check, such as `http`. */
  readonly type?: string;
  /** If another monitor has the same name: its group, or else its id. */
  readonly qualifier?: string;
  /** What it was called when the alert began, if it was renamed since. */
  readonly formerName?: string;
}

/** In every message about an acknowledged alert, except its end. */
export interface Acknowledgement {
  /** As in the audit log: an email address, or a token's name. */
  readonly by: string;
  /** The name of the person; absent for a token. */
  readonly name?: string;
  readonly note: string | null;
  readonly until?: string;
}

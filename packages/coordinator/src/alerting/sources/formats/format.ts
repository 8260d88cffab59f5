/** What a sender's format is read into. A new format is a file here, and a line in `index.ts`. */
import type { Severity } from '@trustmonitor/alerting';
import type { Source, TrustMonitorError } from '@trustmonitor/protocol';
import Type, { type TSchema } from 'typebox';

/** The sender's words, not yet cleaned or cut. */
export interface Content {
  readonly severity: Severity;
  readonly summary: string;
  readonly details: string;
  readonly advice?: string;
  readonly labels: Readonly<Record<string, string>>;
  /** We choose the labels, so that a sender's link cannot pose as "Acknowledge". */
  readonly links: readonly (readonly [label: string, url: string | null | undefined])[];
}

export type Signal = {
  /** Identifies the alert within its source. */
  readonly key: string;
  /** By the sender's clock. */
  readonly startsAtMs?: number | undefined;
} & (
  | {
      readonly action: 'fire';
      readonly content: Content;
      readonly isWatchdog?: boolean;
      /** It is about the source itself: it pages only by its severity, and is not counted if it reaches nobody. */
      readonly isMeta?: true;
      /** Set if an `alertmanager` channel made it, of this installation or another: the keys that it stands for. */
      readonly echoOf?: readonly string[];
    }
  | { readonly action: 'acknowledge' }
  | {
      readonly action: 'resolve';
      readonly endsAtMs?: number | undefined;
      readonly resolution?: string;
    }
);

export type Firing = Extract<Signal, { action: 'fire' }>;

export interface Received {
  readonly signals: readonly Signal[];
  /** How many alerts the sender has left out. */
  readonly truncated: number;
  /** The alerts that were left out of `signals`. */
  readonly unreadable?: { readonly count: number; readonly error: TrustMonitorError };
  /** For the response. */
  readonly dedupKey?: string;
}

export interface Format {
  path(key: string): string;
  /** Throws `input.malformed` if it cannot tell the alerts apart. */
  read(body: unknown, source: Source): Received | Promise<Received>;
  /** For a sender that repeats what still fires: the default of `resolveAfter`. */
  readonly resolveAfter?: string;
  readonly instructions: string;
  writeSnippet(source: Source, address: { readonly url: string; readonly key: string }): string;
}

/** Go writes an empty map or list as null. */
export const Maybe = <T extends TSchema>(schema: T) =>
  Type.Optional(Type.Union([schema, Type.Null()]));

export const isWatchdogName = (name: string | undefined): boolean =>
  name === 'Watchdog' || name === 'DeadMansSwitch';

const SEVERITY_NAMES: readonly (readonly [Severity, readonly string[]])[] = [
  ['error', ['error', 'high', 'major', 'p2']],
  ['warning', ['warning', 'warn', 'medium', 'minor', 'ticket', 'p3']],
  ['info', ['info', 'informational', 'notice', 'low', 'none', 'p4', 'p5']],
];

/** An unknown one is critical: a needless page gets noticed, and a missing one does not. */
export function readSeverity(text = ''): Severity {
  const name = text.trim().toLowerCase();
  return SEVERITY_NAMES.find(([, names]) => names.includes(name))?.[0] ?? 'critical';
}

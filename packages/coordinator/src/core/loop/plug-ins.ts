/** What the decision loop needs of the features that plug into it. */
import type { MonitorEffect, Ask } from '../rounds/effects.ts';

/** Votes on heartbeat monitors in place of an agent. */
export interface HeartbeatVoter {
  ask(asks: readonly MonitorEffect<Ask>[]): void;
}

/** Delays incidents during a fleet-wide change. */
export interface Brake {
  /** Null while incidents open as usual. */
  readonly sinceMs: number | null;
}

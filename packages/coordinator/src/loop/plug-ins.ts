/** What the decision loop needs of the features that plug into it. */
import type { Receipt } from '@trustmonitor/protocol';
import type { ResultRow } from '../store/results.ts';
import type { About, Ask, ClosedRoundEffect } from './effects.ts';
import type { Guard } from './round-members.ts';

/** Votes on heartbeat monitors in place of an agent. */
export interface HeartbeatVoter {
  ask(asks: readonly About<Ask>[]): void;
  receive(receipt: Receipt): void;
}

/** Delays incidents during a fleet-wide change. */
export interface Brake {
  /** Null while incidents open as usual. */
  readonly sinceMs: number | null;
  observe(rounds: readonly About<ClosedRoundEffect>[]): void;
}

/** Takes regions out of the vote. */
export interface Quarantine extends Guard {
  readonly regions: ReadonlySet<string>;
  observe(results: readonly ResultRow[]): void;
}

/** What the decision loop needs of the features that plug into it. */
import type { Receipt } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { IncidentSummary } from '../../platform/store/incidents.ts';
import type { ResultRow, StoredResult } from '../../platform/store/results.ts';
import type { About, Ask, ClosedRoundEffect, IncidentEffect } from '../rounds/effects.ts';
import type { Guard } from '../rounds/round-members.ts';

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

/** Puts incidents into words. It works in the commit's transaction, so that no alert can be lost. */
export interface Announcer {
  /** Loads what all steps of a commit have in common. */
  prepare(tx: Queryable, steps: readonly About<IncidentEffect>[]): Promise<Summarise>;
  queueAlert(tx: Queryable, step: About<IncidentEffect>, summary: IncidentSummary): Promise<void>;
}

/** `results`: the counted results of the step's rounds. */
export type Summarise = (
  step: About<IncidentEffect>,
  results: readonly StoredResult[],
) => Promise<IncidentSummary>;

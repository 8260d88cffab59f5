/** Checks maintenance announcements, and the reports that refer to them. */
import { MAX_CLOCK_SKEW_MS } from '@trustmonitor/evidence';
import {
  parseTimestamp,
  type MaintenancePredicate,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { plural } from '@trustmonitor/cli-base/output/words';
import type { Findings } from './report.ts';

interface Announced {
  readonly startsAt: string;
  readonly endsAt: string;
  /** Digests of its plan and, once it was ended early, of its end. */
  readonly statements: readonly string[];
  /** The latest seal time of any batch logged before the plan. */
  readonly loggedAfterMs: number;
}

/** Each occurrence is planned once, and ended early at most once. */
export class MaintenanceChains {
  readonly #findings: Findings;
  readonly #occurrences = new Map<string, Announced>();
  #count = 0;
  #latestBatchMs = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** A batch's seal time is a lower bound for the time of every later leaf. */
  noteBatch(sealedAt: string): void {
    this.#latestBatchMs = Math.max(this.#latestBatchMs, parseTimestamp(sealedAt));
  }

  add(index: number, digest: string, predicate: MaintenancePredicate): void {
    const { occurrence, window, step, previous, startsAt, endsAt } = predicate;
    this.#count += 1;
    const fault = (why: string): void => {
      this.#findings.fault('maintenance.chain', `leaf ${index}: ${window} ${why}`);
    };
    const before = this.#occurrences.get(occurrence);
    if (before === undefined) {
      if (step !== 'plan' || previous !== null) fault('is ended, and its plan is not in the log');
      else if (endsAt <= startsAt) fault('ends before it begins');
      const loggedAfterMs = this.#latestBatchMs;
      this.#occurrences.set(occurrence, { startsAt, endsAt, statements: [digest], loggedAfterMs });
      return;
    }
    if (step !== 'end' || before.statements.length > 1) fault('is announced a second time');
    else if (previous !== before.statements[0])
      fault('is ended by a statement that does not follow its plan');
    else if (startsAt !== before.startsAt || endsAt < startsAt || endsAt >= before.endsAt) {
      fault('is ended at a time that does not shorten it');
    }
    const statements = [before.statements[0] ?? '', digest];
    this.#occurrences.set(occurrence, { ...before, endsAt, statements });
  }

  /**
   * A report must match the logged statements, including an early end. It may not exclude time
   * before the plan was logged, as measured by the agents' clocks.
   */
  addReport(index: number, { maintenance }: UptimePredicate): void {
    const fault = (why: string): void => {
      this.#findings.fault('report.complete', `leaf ${index}: the report names ${why}`);
    };
    for (const { occurrence, window, statements, excludedFrom } of maintenance) {
      const known = this.#occurrences.get(occurrence);
      if (known?.statements.join() !== statements.join()) {
        const isLonger = (known?.statements.length ?? 0) > statements.length;
        fault(
          `${window} ${isLonger ? 'without its end' : 'with statements that are not in the log'}`,
        );
      } else if (excludedFrom !== null) {
        const fromMs = parseTimestamp(excludedFrom);
        if (known.loggedAfterMs <= fromMs + MAX_CLOCK_SKEW_MS) continue;
        const logged = new Date(known.loggedAfterMs).toISOString();
        fault(`${window} from ${excludedFrom} on, and it was logged after ${logged}`);
      }
    }
  }

  finish(): void {
    const statements = plural(this.#count, 'statement');
    this.#findings.done('maintenance.chain', `${statements} on ${this.#occurrences.size} windows`);
  }
}

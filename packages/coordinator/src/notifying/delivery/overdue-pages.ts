/**
 * A page that fell due while no coordinator worked may be out of date: its outage can be over, or somebody has answered.
 * So the router and the outbox keep such a page until its monitors are checked again and all waiting answers are read.
 * The wait is bounded, and when it runs out the page is sent.
 */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { DependencyAsker } from '../../alerting/dependencies/asker.ts';

const WAIT_MS = 10_000;
/** A check that has passed leaves little doubt, so its recovery gets the time to be confirmed. */
const RECOVERY_WAIT_MS = 20_000;
/** A wide outage must not set off a storm of checks. */
const MAX_CHECKS = 100;
/** How often a page that waits asks again. */
export const OVERDUE_POLL_MS = 250;

interface Deps {
  readonly checks: Pick<DependencyAsker, 'answers' | 'ask' | 'isRunning'>;
  /** Reads the replies that wait at Twilio and Pushover. */
  readonly takeAnswers: () => Promise<void>;
  /** True until the chats have reported the clicks that wait there. */
  readonly awaitsClicks: () => boolean;
  readonly clock: Clock;
  readonly log: Logger;
}

export class OverduePages {
  /** When work last went on after an absence. */
  resumedAtMs = -Infinity;
  readonly #deps: Deps;
  #answers: { isTaken: boolean } | null = null;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Call after a start, a takeover or a standstill. */
  noteResumed(): void {
    this.resumedAtMs = this.#deps.clock();
    this.#answers = null;
  }

  get isRecent(): boolean {
    const passedMs = this.#deps.clock() - this.resumedAtMs;
    return passedMs >= 0 && passedMs < RECOVERY_WAIT_MS;
  }

  /** Whether a page about these alerts must wait. Starts the checks and the reading of answers that it waits for. */
  mustWait(alerts: readonly AlertFacts[]): boolean {
    if (alerts.length === 0 || !this.isRecent) return false;
    const { checks, awaitsClicks, clock } = this.#deps;
    const sinceMs = this.resumedAtMs;
    const questions = listCheckedMonitors(alerts).map((dependency) => {
      const key = `overdue ${dependency}`;
      return { key, dependency, teams: [], sinceMs, isRecheck: true as const };
    });
    checks.ask(questions);
    const results = questions.map(({ key }) => checks.answers.get(key));
    if (results.some((one) => one?.isRecovering)) return true;
    const isChecked = results.every((one) => one !== undefined && one.checkedAtMs >= sinceMs);
    const isAnswered = this.#takeAnswers() && !awaitsClicks();
    return clock() < sinceMs + WAIT_MS && !(checks.isRunning && isChecked && isAnswered);
  }

  /** Starts reading once after each absence. Returns whether that is done. */
  #takeAnswers(): boolean {
    if (this.#answers !== null) return this.#answers.isTaken;
    const { takeAnswers, log } = this.#deps;
    const answers = { isTaken: false };
    this.#answers = answers;
    void takeAnswers()
      .catch((err: unknown) => log.warn({ err }, 'cannot read answers'))
      .then(() => (answers.isTaken = true));
    return false;
  }
}

/** Those whose check can end one of these alerts. */
function listCheckedMonitors(alerts: readonly AlertFacts[]): string[] {
  const ids = alerts.flatMap(({ kind, monitor, regionsDown }) => {
    const isOutage = kind === 'incident' || kind === 'flapping' || regionsDown.length > 0;
    return isOutage && monitor !== null ? monitor.id : [];
  });
  return [...new Set(ids)].slice(0, MAX_CHECKS);
}

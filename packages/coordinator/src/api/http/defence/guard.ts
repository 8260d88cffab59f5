/** Temporary bans, shared by all coordinators through the database. */
import {
  banned,
  blame,
  forgiven,
  newCaller,
  type Ban,
  type CallerState,
} from '@trustmonitor/alerting';
import type { Logger } from 'pino';
import { BanList, type BanListDeps } from '../../../manage/bans/ban-list.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../../platform/runtime/tick.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../../platform/runtime/calm.ts';

/** How many offenders are tracked; the least recently seen is evicted. */
const MAX_CALLERS = 20_000;

export interface GuardDeps extends BanListDeps, CalmDeps {
  readonly log: Logger;
}

export class Guard extends BackgroundJob<GuardDeps> {
  protected readonly plan = {
    name: 'read-bans',
    everyMs: 2_000,
    rest: this.deps.calm.rest(BEAT_MS, ONLY_SETTINGS),
    firstInMs: 2_000,
    mayOverlap: true,
  };
  readonly #callers = new Map<string, CallerState>();
  readonly #bans = new BanList(this.deps);

  /** Reloads the bans of all replicas, and forgives callers whose ban was lifted. Never rejects. */
  async run(): Promise<void> {
    try {
      for (const subject of await this.#bans.refresh()) {
        const state = this.#callers.get(subject);
        if (state !== undefined) this.#callers.set(subject, forgiven(state));
      }
    } catch (error) {
      this.fail(error);
    }
  }

  /** Seconds until the ban ends; null if the subject is not banned. */
  bannedFor(subject: string): number | null {
    const left = this.#bans.until(subject) - this.deps.clock();
    return left > 0 ? Math.ceil(left / 1_000) : null;
  }

  /** Records a wrong guess, and bans the subject after too many. */
  blame(subject: string): void {
    const { clock, policy } = this.deps;
    const { state, ban } = blame(this.#of(subject), clock(), policy);
    this.#remember(subject, state);
    if (ban !== null) this.#ban(subject, ban);
  }

  #of(subject: string): CallerState {
    return this.#callers.get(subject) ?? newCaller(this.deps.clock());
  }

  #remember(subject: string, state: CallerState): void {
    this.#callers.delete(subject);
    this.#callers.set(subject, state);
    if (this.#callers.size <= MAX_CALLERS) return;
    const [oldest] = this.#callers.keys();
    if (oldest !== undefined) this.#callers.delete(oldest);
  }

  #ban(subject: string, ban: Ban): void {
    const { log } = this.deps;
    this.#bans
      .start(subject, ban)
      .then((held) => {
        log.warn({ subject, ...held }, 'banned');
        this.#remember(subject, banned(this.#of(subject), held));
      })
      .catch((error: unknown) =>
        log.error({ err: error, subject, ...ban }, 'a ban was not written'),
      );
  }
}

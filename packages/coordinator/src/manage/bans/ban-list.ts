/**
 * Active bans: those of all coordinators from the database, plus this process's, which apply before
 * they are stored.
 */
import { banAfter, type Ban, type CallerPolicy } from '@trustmonitor/alerting';
import type { Clock } from '../../platform/runtime/clock.ts';
import { lockById } from '../../platform/store/advisory-locks.ts';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import { insertBan, selectActiveBans, selectLastBan } from './bans-table.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { polled } from '../../platform/store/has-rows.ts';

export interface BanListDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly policy: CallerPolicy;
}

interface OwnBan {
  until: number;
  /**
   * Whether it is stored, which makes later reads authoritative. An unstored ban still applies
   * locally until it ends.
   */
  isWritten: boolean;
}

export class BanList {
  readonly #deps: BanListDeps;
  /** The end of each stored ban by subject, as of the last refresh. */
  #read = new Map<string, number>();
  readonly #own = new Map<string, OwnBan>();

  constructor(deps: BanListDeps) {
    this.#deps = deps;
  }

  /** The ban's end as Unix time in ms; 0 if not banned. */
  until(subject: string): number {
    return Math.max(this.#read.get(subject) ?? 0, this.#own.get(subject)?.until ?? 0);
  }

  /** Reloads active bans. Returns the callers whose bans were lifted early. */
  async refresh(): Promise<string[]> {
    const { database } = this.#deps;
    const written = [...this.#own].filter(([, { isWritten }]) => isWritten);
    const active = await selectActiveBans(polled(database));
    const before = new Map(this.#read);
    for (const [subject, ban] of written) {
      before.set(subject, ban.until);
      // Keep a ban that started during the query.
      if (this.#own.get(subject) === ban) this.#own.delete(subject);
    }
    this.#read = new Map(active.map(({ subject, until }) => [subject, until.getTime()]));
    const nowMs = this.#deps.clock();
    this.#settle(nowMs);
    const wereBanned = [...before].filter(([, until]) => until > nowMs);
    return wereBanned.map(([subject]) => subject).filter((subject) => this.until(subject) <= nowMs);
  }

  /**
   * Bans immediately, by local knowledge. Resolves to the stored ban, which is longer if the database
   * knows of earlier offences.
   */
  async start(subject: string, ban: Ban): Promise<Ban> {
    const own: OwnBan = { until: ban.until, isWritten: false };
    this.#own.set(subject, own);
    const held = await this.#deps.database.transaction((tx) => this.#write(tx, subject, ban));
    own.until = held.until;
    own.isWritten = true;
    return held;
  }

  /**
   * Settles local bans with unconfirmed writes: drops expired ones, and confirms those that were read
   * back.
   */
  #settle(nowMs: number): void {
    for (const [subject, own] of this.#own) {
      if (own.until <= nowMs) this.#own.delete(subject);
      else if (this.#read.has(subject)) own.isWritten = true;
    }
  }

  async #write(tx: Queryable, subject: string, ban: Ban): Promise<Ban> {
    const { clock, policy } = this.#deps;
    await lockById(tx, 'ban', subject);
    const newest = await selectLastBan(tx, subject);
    const last =
      newest === null || newest.liftedAt !== null
        ? null
        : { offence: newest.offence, until: newest.until.getTime(), reason: newest.reason };
    const atMs = clock();
    // Another replica saw the same offence.
    if (last !== null && last.until > atMs) return last;
    const next = banAfter(last, atMs, ban.reason, policy);
    // This process can know of an offence that was not written.
    const held = next.offence >= ban.offence ? next : ban;
    const { offence, reason } = held;
    const until = new Date(held.until);
    const id = await insertBan(tx, { subject, reason, offence, until });
    await insertAudit(tx, {
      actor: SYSTEM,
      action: 'ban.started',
      subject: id ?? subject,
      detail: { subject, reason, offence, until: until.toISOString() },
    });
    return held;
  }
}

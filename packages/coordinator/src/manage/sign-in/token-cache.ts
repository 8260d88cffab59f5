/**
 * Authenticates the routes that work during a database outage. The database is always asked first. If it does not
 * answer, a token or session is accepted that was valid when they were last read. Only hashes are cached.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import { setTimeout as sleep } from 'node:timers/promises';
import { useToken, type UsedToken } from '../../platform/accounts/tokens-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { orRemembered } from '../../platform/store/or-remembered.ts';
import { hashToken } from '../../platform/runtime/token.ts';
import { selectValidCallers, useSession } from './sessions-table.ts';
import { LONG_REST_MS, ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** A coordinator that alone has lost the database misses revocations, so its memory must end. */
const TTL_MS = HOUR_MS;
/** Prometheus allows a scrape only ten seconds. */
const LOOKUP_TIMEOUT_MS = 2_000;
/** How long unknown tokens wait, to share one reading of all valid ones. */
const GATHER_MS = 1_000;

export class TokenCache extends BackgroundJob<TaskDeps & CalmDeps> {
  protected readonly plan = {
    name: 'read-valid-tokens',
    level: 'debug',
    everyMs: 10_000,
    rest: this.deps.calm.rest(LONG_REST_MS, ONLY_SETTINGS),
  } as const;
  /** By kind and hash. A session's token has the session's expiry. */
  readonly #valid = new Map<string, { token: UsedToken; validAtMs: number }>();
  #nextReading: Promise<void> | null = null;

  /** Without this, a token that was revoked after its last use would work again in an outage. */
  async run(): Promise<void> {
    const validAtMs = this.deps.clock();
    const callers = await selectValidCallers(this.deps.database);
    for (const [key, seen] of this.#valid) if (seen.validAtMs < validAtMs) this.#valid.delete(key);
    for (const { kind, hash, token } of callers)
      this.#valid.set(`${kind} ${hash}`, { token, validAtMs });
  }

  /** For a caller who may be guessing: any number of guesses cost one query a second. */
  async isValid(token: string): Promise<boolean> {
    const key = `token ${hashToken(token)}`;
    // It may have been created since the last reading.
    if (this.#cached(key) === undefined) await (this.#nextReading ??= this.#readSoon());
    return this.#cached(key) !== undefined;
  }

  async #readSoon(): Promise<void> {
    await sleep(GATHER_MS);
    this.#nextReading = null;
    if (!this.isStopping) await this.run().catch((error: unknown) => this.fail(error));
  }

  /** Null for an invalid token. Throws `postgres.unavailable` only if it is not cached. */
  useToken(db: Queryable, hash: string): Promise<UsedToken | null> {
    return this.#use(`token ${hash}`, useToken(db, hash));
  }

  /** The same for a session. */
  async useSession(db: Queryable, hash: string): ReturnType<typeof useSession> {
    const lookUp = useSession(db, hash).then(
      (one) => one && { ...one.token, expiresAt: one.expiresAt },
    );
    const token = await this.#use(`session ${hash}`, lookUp);
    return token?.expiresAt ? { token, expiresAt: token.expiresAt } : null;
  }

  #use(key: string, lookUp: Promise<UsedToken | null>): Promise<UsedToken | null> {
    const noted = lookUp.then((token) => {
      if (token === null) this.#valid.delete(key);
      else this.#valid.set(key, { token, validAtMs: this.deps.clock() });
      return token;
    });
    return orRemembered(noted, this.#cached(key), LOOKUP_TIMEOUT_MS);
  }

  #cached(key: string): UsedToken | undefined {
    const seen = this.#valid.get(key);
    if (seen === undefined) return undefined;
    const { token, validAtMs } = seen;
    const endsAtMs = Math.min(token.expiresAt?.getTime() ?? Infinity, validAtMs + TTL_MS);
    return this.deps.clock() < endsAtMs ? token : undefined;
  }
}

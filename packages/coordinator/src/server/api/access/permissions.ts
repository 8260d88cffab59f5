/**
 * Ends a request when its permission ends. Requests are tracked from authentication until the
 * response is sent, and long ones are checked against the database every second, so a revocation at
 * any coordinator applies at all.
 */
import { TrustMonitorError, covers, type Scope } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import type { Logger } from 'pino';
import type { Queryable } from '../../../store/database.ts';
import { selectStanding, type Standing } from './standing-table.ts';

const LOOK_EVERY_MS = 1_000;
/** Time that a stream has to end in its own way before it is cut. */
const GRACE_MS = 1_000;

export interface Grant {
  readonly token: string;
  /** SHA-256 of the session's id, in hex; null for a caller that sent the token itself. */
  readonly session: string | null;
  readonly scopes: readonly Scope[];
}

/** A request's permission, which can end while it runs. */
export class Permission {
  readonly #db: Queryable;
  readonly #abort = new AbortController();
  #grant: Grant;

  constructor(db: Queryable, grant: Grant) {
    this.#db = db;
    this.#grant = grant;
  }

  get grant(): Grant {
    return this.#grant;
  }

  /** Aborted with the error to answer when the permission ends. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** The request goes on only while the caller has this scope too. */
  needs(scope: Scope): void {
    this.#grant = { ...this.#grant, scopes: [...this.#grant.scopes, scope] };
  }

  /** Throws if it has ended: asked before a long change is committed. */
  async confirm(): Promise<void> {
    this.judge(await selectStanding(this.#db, [this.#grant]));
    this.signal.throwIfAborted();
  }

  judge(standing: Standing): void {
    const error = endOf(this.#grant, standing);
    if (error !== null && !this.signal.aborted) this.#abort.abort(error);
  }
}

export class Permissions {
  readonly #db: Queryable;
  readonly #log: Logger;
  readonly #held = new Set<Permission>();
  readonly #timer: NodeJS.Timeout;
  /** Those present at the last check; newer ones were only just authenticated. */
  #older = new Set<Permission>();
  #isLooking = false;

  constructor(db: Queryable, log: Logger) {
    this.#db = db;
    this.#log = log;
    this.#timer = setInterval(() => void this.#look(), LOOK_EVERY_MS);
  }

  /** Holds a request until its answer has left, and ends it if the permission ends first. */
  hold(grant: Grant, reply: FastifyReply): Permission {
    const permission = new Permission(this.#db, grant);
    this.#held.add(permission);
    reply.raw.once('close', () => this.#held.delete(permission));
    permission.signal.addEventListener('abort', () => end(reply, permission.signal.reason), {
      once: true,
    });
    return permission;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    if (this.#isLooking) return;
    const lasting = [...this.#older].filter((permission) => this.#held.has(permission));
    this.#older = new Set(this.#held);
    if (lasting.length === 0) return;
    this.#isLooking = true;
    try {
      const standing = await selectStanding(
        this.#db,
        lasting.map(({ grant }) => grant),
      );
      for (const permission of lasting) permission.judge(standing);
    } catch (error) {
      this.#log.warn({ err: error }, 'permissions cannot be read');
    } finally {
      this.#isLooking = false;
    }
  }
}

function endOf({ token, session, scopes }: Grant, standing: Standing): TrustMonitorError | null {
  const held = standing.scopes.get(token);
  if (held === undefined) {
    return new TrustMonitorError('auth.refused', 'the token was revoked or has expired');
  }
  if (session !== null && !standing.sessions.has(session)) {
    return new TrustMonitorError('auth.refused', 'the session has ended');
  }
  const lost = scopes.find((scope) => !covers(held, scope));
  if (lost === undefined) return null;
  return new TrustMonitorError('auth.forbidden', `the token no longer has the scope "${lost}"`);
}

/** Sends the error if the response has not started; otherwise aborts it, unless it ends itself. */
function end(reply: FastifyReply, error: unknown): void {
  if (!reply.raw.headersSent) {
    // Do not wait for the rest of the request body.
    void reply.header('connection', 'close').send(error);
    return;
  }
  setTimeout(() => reply.raw.destroy(), GRACE_MS).unref();
}

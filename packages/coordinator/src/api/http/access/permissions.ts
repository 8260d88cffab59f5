/**
 * Ends a request when its permission ends. Requests are tracked from authentication until the
 * response is sent, and long ones are checked against the database every second, so a revocation at
 * any coordinator applies at all.
 */
import { TrustMonitorError, covers } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectValidGrants,
  type ValidGrants,
  type Grant,
} from '../../../manage/sign-in/grants-table.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';

/** How long a stream has to end gracefully before its connection is closed. */
const GRACE_MS = 1_000;

/** A request's permission, which can end while it runs. */
export class Permission {
  readonly grant: Grant;
  // Not an AbortSignal, which is costly to create for every request.
  readonly #listeners: ((reason: Error) => void)[] = [];
  #endReason: Error | null = null;
  /** All that the caller had when the request began, needed or not. */
  readonly #scopes: readonly string[];
  #onChange: (() => void) | null = null;

  constructor(grant: Grant, scopes: readonly string[]) {
    this.grant = grant;
    this.#scopes = scopes;
  }

  /** Calls `listener` if the caller gains or loses a scope, and the request may still go on. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  onEnd(listener: (reason: Error) => void): void {
    this.#listeners.push(listener);
  }

  throwIfEnded(): void {
    if (this.#endReason !== null) throw this.#endReason;
  }

  /** Like `throwIfEnded`, but asks the database. Call it before committing a long change. */
  async confirm(tx: Queryable): Promise<void> {
    this.check(await selectValidGrants(tx, [this.grant]));
    this.throwIfEnded();
  }

  check(valid: ValidGrants): void {
    const reason = endOf(this.grant, valid);
    if (this.#endReason !== null) return;
    if (reason === null) {
      const scopes = new Set(valid.tokens.get(this.grant.token)?.scopes);
      if (scopes.symmetricDifference(new Set(this.#scopes)).size > 0) this.#onChange?.();
      return;
    }
    this.#endReason = reason;
    for (const listener of this.#listeners) listener(reason);
  }
}

export class Permissions extends BackgroundJob<Pick<TaskDeps, 'database' | 'log'>> {
  protected readonly plan = { name: 'check-permissions', everyMs: 1_000 };
  readonly #held = new Set<Permission>();
  /** Those present at the last check; newer ones were only just authenticated. */
  #older = new Set<Permission>();

  /** Tracks a request until its response is sent, and ends it if the permission ends first. */
  hold(grant: Grant, scopes: readonly string[], reply: FastifyReply): Permission {
    const permission = new Permission(grant, scopes);
    this.#held.add(permission);
    reply.raw.on('close', () => this.#held.delete(permission));
    permission.onEnd((reason) => end(reply, reason));
    return permission;
  }

  async run(): Promise<void> {
    const longRunning = [...this.#older].filter((permission) => this.#held.has(permission));
    this.#older = new Set(this.#held);
    if (longRunning.length === 0) return;
    const grants = longRunning.map(({ grant }) => grant);
    const valid = await selectValidGrants(this.deps.database, grants);
    for (const permission of longRunning) permission.check(valid);
  }
}

function endOf(grant: Grant, valid: ValidGrants): TrustMonitorError | null {
  const { token, session, scopes, teamRoles } = grant;
  const held = valid.tokens.get(token);
  if (held === undefined) {
    return new TrustMonitorError('auth.refused', 'the token was revoked or has expired');
  }
  if (session !== null && !valid.sessions.has(session)) {
    return new TrustMonitorError('auth.refused', 'the session has ended');
  }
  if (!isDeepStrictEqual(held.teamRoles, teamRoles)) {
    return new TrustMonitorError('auth.forbidden', 'your teams have changed', {
      hint: 'Try again.',
    });
  }
  const lost = scopes.find((scope) => !covers(held.scopes, scope));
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

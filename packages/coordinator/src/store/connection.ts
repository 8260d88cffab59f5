/** How to connect to PostgreSQL as people have it: with a provider's TLS, behind a pooler, or plainly. */
import type pg from 'pg';

/** For one session. */
export interface SessionLimits {
  readonly statementTimeoutMs: number;
  readonly idleInTransactionMs: number;
}

/**
 * `sslmode=require` and `prefer` mean what they mean to libpq: encrypted, and verified where an authority
 * is named. The driver would ask for a certificate of a public authority, which most providers lack.
 */
export function driverUrl(url: string, env: Readonly<NodeJS.ProcessEnv> = process.env): string {
  const mode = /[?&]sslmode=(require|prefer)(&|$)/.exec(url);
  const isSaid =
    /[?&](uselibpqcompat|sslrootcert)=/.test(url) || Boolean(env['NODE_EXTRA_CA_CERTS']);
  return mode === null || isSaid ? url : `${url}&uselibpqcompat=true`;
}

/** The limits as parameters of the session: the server keeps them, and they cost no statement. */
export function startupParameters(limits: SessionLimits): pg.PoolConfig {
  return {
    statement_timeout: limits.statementTimeoutMs,
    idle_in_transaction_session_timeout: limits.idleInTransactionMs,
    // Compiling takes longer than any statement here. It begins by estimated cost, and a rollup over
    // a hundred partitions took 73 s with it and 0.5 s without.
    options: '-c jit=off',
  };
}

/** The same for one transaction: behind a pooler the next one may run in another session. */
export function beginWith(limits: SessionLimits): string {
  return [
    'begin',
    `set local statement_timeout = ${limits.statementTimeoutMs}`,
    `set local idle_in_transaction_session_timeout = ${limits.idleInTransactionMs}`,
    'set local jit = off',
  ].join('; ');
}

/** PgBouncer and RDS Proxy refuse a session that sends startup parameters. */
export function refusesParameters(error: unknown): boolean {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  return (
    cause instanceof Error &&
    /unsupported startup parameter|startup options|command-line options/i.test(cause.message)
  );
}

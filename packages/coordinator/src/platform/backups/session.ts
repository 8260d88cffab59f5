/** One connection without time limits, on which COPY can stream. */
import pg from 'pg';
import { Connector } from '../store/connector.ts';

/** Local to the transaction, so that they work behind a pooler. */
export const UNLIMITED = `set local statement_timeout = 0;
  set local idle_in_transaction_session_timeout = 0;
  set local timezone = 'UTC'; set local datestyle = 'ISO'`;

/** An open transaction is rolled back when `work` ends. Throws `postgres.unavailable`. */
export async function withSession<T>(
  url: string,
  work: (client: pg.Client) => Promise<T>,
): Promise<T> {
  const client = await new Connector({ url }).openClient({
    connectionTimeoutMillis: 10_000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
    application_name: 'trustmonitor-backup',
  });
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}

export const quoteName = (name: string): string => pg.escapeIdentifier(name);

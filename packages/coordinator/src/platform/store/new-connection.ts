/**
 * Tests whether the database accepts new connections. A pool's old ones go on working after its password has changed,
 * or after PostgreSQL was upgraded under a running server.
 */
import { errorText } from '../runtime/errors.ts';
import type pg from 'pg';

/** Anybody may ask for the health, and each test starts a process in the server. */
const REUSE_MS = { success: 10_000, failure: 1_000 };

/** Returns a function that resolves to why a new connection fails, or to null. It never rejects. */
export function testNewConnections(open: () => Promise<pg.Client>): () => Promise<string | null> {
  let latest = Promise.resolve<string | null>(null);
  let dueAt = 0;
  return () => {
    if (performance.now() < dueAt) return latest;
    dueAt = Infinity;
    latest = useOnce(open)
      .then(() => null, errorText)
      .then((fault) => {
        dueAt = performance.now() + REUSE_MS[fault === null ? 'success' : 'failure'];
        return fault;
      });
    return latest;
  };
}

async function useOnce(open: () => Promise<pg.Client>): Promise<void> {
  const client = await open();
  try {
    // A session loads PL/pgSQL from disk at its first use, and our functions need it.
    await client.query('do $$ begin end $$');
  } finally {
    client.end().catch(() => undefined);
  }
}

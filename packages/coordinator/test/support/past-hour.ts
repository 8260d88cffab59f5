/** Monitors with an hour that is long over, and a record of who writes its history. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { Database } from '../../src/platform/store/database.ts';
import { insertBatches } from '../../src/platform/store/batches.ts';
import { insertResults, insertRounds } from '../../src/platform/store/rounds/index.ts';
import type { Sql } from './database.ts';
import { batchOf, insertMonitor, newId, resultOf, roundRow } from './rows.ts';

export const ROUNDS_OF_HOUR = 3;

/** Paused monitors, with a few results in the hour. All of it appears at once. */
export function writePastHour(database: Database, monitors: readonly string[], hourMs: number) {
  return database.transaction(async (tx) => {
    const times = Array.from({ length: ROUNDS_OF_HOUR }, (_, i) => hourMs + i * MINUTE_MS);
    const results = [];
    for (const monitor of monitors) {
      await insertMonitor(tx, monitor, { enabled: false });
      const rounds = times.map((atMs) => roundRow({ id: newId(atMs), monitor, openedAtMs: atMs }));
      await insertRounds(tx, rounds);
      results.push(...rounds.map(({ id }) => resultOf({ monitor, round: id, outcome: 'up' })));
    }
    const { batch, rows } = batchOf(...results);
    await insertBatches(tx, [batch]);
    // As in a network, a commit has the results of one coordinator's monitors.
    for (const monitor of monitors) {
      await insertResults(
        tx,
        rows.filter(({ result }) => result.monitor === monitor),
      );
    }
  });
}

/**
 * Each committed write of history becomes a row of `written`, with the session's `application_name`.
 * A session that is named `held` waits for the advisory lock 1 before it writes an hour.
 */
export async function recordWrites(sql: Sql): Promise<void> {
  await sql.rows(`
    create table written (what text, monitor text, writer text);
    create function record_write() returns trigger language plpgsql as $$
    begin
      if tg_argv[0] = 'rollup_hour' and current_setting('application_name') = 'held' then
        perform pg_advisory_xact_lock_shared(1);
      end if;
      if tg_argv[0] = 'minute_sheet' then
        insert into written select tg_argv[0], monitor, current_setting('application_name')
          from jsonb_object_keys(new.sums) as monitor;
      else
        insert into written values (tg_argv[0], new.monitor, current_setting('application_name'));
      end if;
      return null;
    end $$`);
  for (const table of ['minute_sheet', 'rollup_hour', 'round_block', 'rollup_block']) {
    await sql.rows(`create trigger record_write after insert or update on ${table}
                      for each row execute function record_write('${table}')`);
  }
}

export function named(url: string, name: string): string {
  const changed = new URL(url);
  changed.searchParams.set('application_name', name);
  return changed.href;
}

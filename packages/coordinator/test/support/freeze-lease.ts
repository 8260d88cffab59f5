import type { Sql } from './database.ts';

/** Call before giving `owner` a long lease. A coordinator would shorten it, as after a step of the clock, and take over. */
export async function freezeLeasesOf(sql: Sql, owner: string): Promise<void> {
  await sql.rows(
    `create function skip_update() returns trigger language plpgsql as 'begin return null; end';
     create trigger frozen before update on shard
       for each row when (old.owner = '${owner}' and new.owner = old.owner) execute function skip_update()`,
  );
}

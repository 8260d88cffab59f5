/** Screenshots and page logs, by round and agent. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredCapture {
  readonly agent: string;
  readonly screenshot: Buffer | null;
  readonly log: string;
}

interface NewCapture extends StoredCapture {
  readonly round: Uuid7;
  readonly monitor: string;
}

/** Stores nothing for a monitor that does not exist. */
export async function insertCapture(db: Queryable, capture: NewCapture): Promise<void> {
  const { round, agent, monitor, screenshot, log } = capture;
  await db.query(
    `insert into capture (round, agent, monitor, screenshot, log)
     select $1::uuid, $2::text, id, $4::bytea, $5::text from monitor where id = $3
     on conflict do nothing`,
    [round, agent, monitor, screenshot, log],
  );
}

/** Keeps an agent's newest captures of a monitor, and those that opened its incidents. */
export async function deleteSurplus(
  db: Queryable,
  { monitor, agent }: Pick<NewCapture, 'monitor' | 'agent'>,
  kept: number,
): Promise<void> {
  await db.query(
    `delete from capture where agent = $2 and round in (
       select round from capture c
        where monitor = $1 and agent = $2
          and not exists (select from incident i where i.id = c.round and i.monitor = $1)
        order by round desc offset $3)`,
    [monitor, agent, kept],
  );
}

export async function deleteCapturesBefore(db: Queryable, beforeMs: number): Promise<void> {
  await db.query('delete from capture where uuid7_time(round) < $1', [new Date(beforeMs)]);
}

export async function selectCaptures(db: Queryable, round: Uuid7): Promise<StoredCapture[]> {
  const { rows } = await db.query<StoredCapture>(
    'select agent, screenshot, log from capture where round = $1',
    [round],
  );
  return rows;
}

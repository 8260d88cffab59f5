/** Temporary API bans of addresses and tokens, shared by all coordinators. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredBan {
  readonly id: Uuid7;
  readonly subject: string;
  readonly reason: string;
  readonly offence: number;
  readonly startedAt: Date;
  readonly until: Date;
  readonly liftedAt: Date | null;
  readonly liftedBy: string | null;
}

const COLUMNS = `id, subject, reason, offence, started_at as "startedAt", until,
  lifted_at as "liftedAt", lifted_by as "liftedBy"`;

export async function insertBan(
  tx: Queryable,
  ban: { subject: string; reason: string; offence: number; until: Date },
): Promise<Uuid7 | null> {
  const { rows } = await tx.query<{ id: Uuid7 }>(
    `insert into ban (subject, reason, offence, until) values ($1, $2, $3, $4) returning id`,
    [ban.subject, ban.reason, ban.offence, ban.until],
  );
  return rows[0]?.id ?? null;
}

/** The subject's latest ban, even if expired or lifted. */
export async function selectLastBan(db: Queryable, subject: string): Promise<StoredBan | null> {
  const { rows } = await db.query<StoredBan>(
    `select ${COLUMNS} from ban where subject = $1 order by started_at desc, id desc limit 1`,
    [subject],
  );
  return rows[0] ?? null;
}

export async function selectActiveBans(db: Queryable): Promise<StoredBan[]> {
  const { rows } = await db.query<StoredBan>(
    `select ${COLUMNS} from ban where lifted_at is null and until > $now`,
  );
  return rows;
}

/** One page, newest first, including expired bans. */
export async function selectBanPage(
  db: Queryable,
  before: Uuid7 | null,
  limit: number,
): Promise<StoredBan[]> {
  const { rows } = await db.query<StoredBan>(
    `select ${COLUMNS} from ban where $1::uuid is null or id < $1 order by id desc limit $2`,
    [before, limit],
  );
  return rows;
}

export async function selectBan(db: Queryable, id: Uuid7): Promise<StoredBan | null> {
  const { rows } = await db.query<StoredBan>(`select ${COLUMNS} from ban where id = $1`, [id]);
  return rows[0] ?? null;
}

/** Null if it does not exist. An expired or lifted ban is unchanged. */
export async function liftBan(tx: Queryable, id: Uuid7, by: string): Promise<StoredBan | null> {
  await tx.query(
    `update ban set lifted_at = $now, lifted_by = $2
      where id = $1 and lifted_at is null and until > $now`,
    [id, by],
  );
  return selectBan(tx, id);
}

export async function pruneBans(db: Queryable, days: number): Promise<void> {
  await db.query('delete from ban where until < $settled - make_interval(days => $1)', [days]);
}

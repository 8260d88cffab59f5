/** Stored silences: their monitors and duration. */
import { TrustMonitorError, type Selector, type Uuid7, type Claim } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredSilence {
  readonly id: Uuid7;
  readonly match: Selector;
  readonly claim: Claim | null;
  readonly startsAt: Date;
  readonly endsAt: Date;
  readonly reason: string;
  readonly createdAt: Date;
  readonly createdBy: string;
  readonly endedAt: Date | null;
  readonly endedBy: string | null;
}

const COLUMNS = `id, match, claim, starts_at as "startsAt", ends_at as "endsAt", reason,
  created_at as "createdAt", created_by as "createdBy", ended_at as "endedAt", ended_by as "endedBy"`;

type NewSilence = Omit<StoredSilence, 'id' | 'createdAt' | 'endedAt' | 'endedBy'>;

export async function insertSilence(tx: Queryable, silence: NewSilence): Promise<StoredSilence> {
  const { match, startsAt, endsAt, reason, createdBy, claim } = silence;
  const { rows } = await tx.query<StoredSilence>(
    `insert into silence (match, starts_at, ends_at, reason, created_by, claim)
     values ($1, $2, $3, $4, $5, $6) returning ${COLUMNS}`,
    [match, startsAt, endsAt, reason, createdBy, claim],
  );
  const [stored] = rows;
  if (stored === undefined) throw new TrustMonitorError('internal', 'a silence was not written');
  return stored;
}

/** One page, newest first. */
export async function selectSilencePage(
  db: Queryable,
  filter: { readonly state: 'open' | 'ended' | null; readonly before: Uuid7 | null },
  limit: number,
): Promise<StoredSilence[]> {
  const { rows } = await db.query<StoredSilence>(
    `select ${COLUMNS} from silence
      where ($1::text is null or ($1 = 'open') = (ended_at is null and ends_at > $now))
        and ($2::uuid is null or id < $2)
      order by id desc limit $3`,
    [filter.state, filter.before, limit],
  );
  return rows;
}

export async function selectSilence(db: Queryable, id: Uuid7): Promise<StoredSilence | null> {
  const { rows } = await db.query<StoredSilence>(`select ${COLUMNS} from silence where id = $1`, [
    id,
  ]);
  return rows[0] ?? null;
}

/** Active and upcoming silences. */
export async function selectOpenSilences(db: Queryable, at: Date): Promise<StoredSilence[]> {
  const { rows } = await db.query<StoredSilence>(
    `select ${COLUMNS} from silence where ended_at is null and ends_at > $1 order by id`,
    [at],
  );
  return rows;
}

/** False if it has already ended. */
export async function endSilence(tx: Queryable, id: Uuid7, by: string): Promise<boolean> {
  const { rowCount } = await tx.query(
    `update silence set ended_at = $now, ended_by = $2
      where id = $1 and ended_at is null and ends_at > $now`,
    [id, by],
  );
  return rowCount === 1;
}

export async function updateSilenceMatch(tx: Queryable, id: Uuid7, match: Selector): Promise<void> {
  await tx.query('update silence set match = $2 where id = $1', [id, match]);
}

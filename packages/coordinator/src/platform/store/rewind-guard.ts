/**
 * Notices that the database has gone back, before a statement runs on it. What a coordinator remembers may then be
 * ahead of the database, and must not be written over it.
 *
 *     following -- a read-only server lacks our last commit ---> following  that server is not used
 *     following -- a writable server lacks it -----------------> rewound    every statement fails
 *     following -- a writable server is on another timeline ---> rewound
 *
 * A promotion starts a new timeline. It counts even if our last turn has survived, because later commits may not have.
 * The last turn reveals a snapshot or a dump that was restored on the same timeline.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { ConnectionGuard, Queryable } from './database.ts';
import { isUnanswered } from './faults.ts';

const TIMELINE =
  'case when not pg_is_in_recovery() then left(pg_walfile_name(pg_current_wal_lsn()), 8) end';

interface Position {
  readonly timeline: string | null;
  readonly turn: number;
  readonly isWritable: boolean;
  readonly backend: number;
}

export class RewindGuard implements ConnectionGuard {
  readonly #coordinator: string;
  readonly #timeline: string | null;
  readonly #onRewind: (why: string) => void;
  #turn = 0;
  #why: string | null = null;

  /** `onRewind` is called for each statement that is refused from then on. */
  constructor(coordinator: string, timeline: string | null, onRewind: (why: string) => void) {
    this.#coordinator = coordinator;
    this.#timeline = timeline;
    this.#onRewind = onRewind;
  }

  /** The database has confirmed this turn's commit. With 0, it need not know of any. */
  expectTurn(turn: number): void {
    this.#turn = turn;
  }

  get hasRewound(): boolean {
    return this.#why !== null;
  }

  requireUsable(): void {
    if (this.#why === null) return;
    this.#onRewind(this.#why);
    throw refusal(this.#why, 'The coordinator is reloading its state. Try again in a few seconds.');
  }

  async inspect(tx: Queryable): Promise<number | null> {
    // Read first: a turn that commits meanwhile is not in the statement's snapshot.
    const expected = this.#turn;
    const { timeline, turn, isWritable, backend } = await selectPosition(
      tx,
      this.#coordinator,
      this.#timeline !== null,
    );
    const isBehind = turn < Math.min(expected, this.#turn);
    if (!isWritable) {
      if (!isBehind) return null;
      const hint = 'Promote this standby, or let DATABASE_URL lead to the primary.';
      throw refusal('the server is read-only, and lacks the latest commits', hint);
    }
    if (isBehind) this.#why ??= 'the database has lost commits';
    else if (timeline !== this.#timeline) this.#why ??= 'a standby was promoted';
    this.requireUsable();
    return backend;
  }
}

async function selectPosition(
  tx: Queryable,
  coordinator: string,
  hasTimeline: boolean,
): Promise<Position> {
  const { rows } = await tx.query<Position>(
    `select ${hasTimeline ? TIMELINE : 'null'} as timeline, pg_backend_pid() as backend,
            coalesce((select last from turn where coordinator = $1), 0)::float8 as turn,
            current_setting('transaction_read_only') = 'off' as "isWritable"`,
    [coordinator],
  );
  return rows[0] as Position;
}

/** Null where a provider does not offer the functions of the write-ahead log, or forbids them. */
export async function selectWalTimeline(db: Queryable): Promise<string | null> {
  try {
    const { rows } = await db.query<Pick<Position, 'timeline'>>(`select ${TIMELINE} as timeline`);
    return rows[0]?.timeline ?? null;
  } catch (error) {
    if (isUnanswered(error)) throw error;
    return null;
  }
}

const refusal = (why: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('postgres.unavailable', `PostgreSQL cannot be used: ${why}`, { hint });

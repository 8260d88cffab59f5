/** What only a coordinator itself can know, stored for the one that sends the notices. */
import type { FailingJob, Shortage } from '@trustmonitor/protocol';
import type { Refusal } from '../../core/loop/refusals.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface CoordinatorState {
  readonly startedAtMs: number;
  readonly shortages: readonly Shortage[];
  /** Why it cannot sign, or null. */
  readonly unsigned: string | null;
  /** Coordinators up to 0.6.0 omit it. */
  readonly failingJobs?: readonly Omit<FailingJob, 'coordinator'>[];
  /** Coordinators up to 0.7.0 omit it. */
  readonly refusals?: readonly Refusal[];
}

export interface StoredCoordinatorState extends CoordinatorState {
  readonly name: string;
  /** Whether it has been away for longer than a restart takes. */
  readonly isGone: boolean;
}

const GONE_AFTER = '5 minutes';
const FORGET_AFTER = '1 day';

/** Also forgets coordinators that are long gone. */
export async function upsertCoordinatorState(
  db: Queryable,
  name: string,
  state: CoordinatorState,
): Promise<void> {
  await db.query(
    `with forgotten as (
       delete from coordinator_state s
        where name <> $1 and written_at < $settled - interval '${FORGET_AFTER}'
          and not exists (select from coordinator where name = s.name))
     insert into coordinator_state (name, state, written_at) values ($1, $2, $now)
     on conflict (name) do update set state = excluded.state, written_at = excluded.written_at`,
    [name, JSON.stringify(state)],
  );
}

/** Those of all coordinators but `except`, by name. */
export async function selectCoordinatorStates(
  db: Queryable,
  except: string,
): Promise<StoredCoordinatorState[]> {
  const { rows } = await db.query<{ name: string; state: CoordinatorState; isGone: boolean }>(
    `select name, state,
            written_at not between $now - interval '${GONE_AFTER}' and $now + interval '${GONE_AFTER}'
            and not exists (select from coordinator where name = s.name
                               and expires_at > $now - interval '${GONE_AFTER}') as "isGone"
       from coordinator_state s where name <> $1 order by name`,
    [except],
  );
  return rows.map(({ state, ...row }) => ({ ...state, ...row }));
}

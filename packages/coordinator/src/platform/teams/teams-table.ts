/** Teams, and who has a role in them. */
import type { Team, Selector } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';

export async function selectTeams(db: Queryable): Promise<Team[]> {
  const { rows } = await db.query<Team>(
    'select id, name, selector, channels from team order by id',
    [],
    { isCacheable: true },
  );
  return rows;
}

/** Blocks new roles in the team until the transaction ends. */
export async function lockTeam(tx: Queryable, id: string): Promise<Team | null> {
  const { rows } = await tx.query<Team>(
    'select id, name, selector, channels from team where id = $1 for update',
    [id],
  );
  return rows[0] ?? null;
}

export async function upsertTeam(tx: Queryable, { id, name, selector, channels }: Team) {
  await tx.query(
    `insert into team (id, name, selector, channels) values ($1, $2, $3, $4)
     on conflict (id) do update
       set name = excluded.name, selector = excluded.selector, channels = excluded.channels`,
    [id, name, selector, channels],
  );
}

export async function deleteTeam(tx: Queryable, id: string): Promise<void> {
  await tx.query('delete from team where id = $1', [id]);
}

export async function selectMemberNames(db: Queryable, team: string): Promise<string[]> {
  const { rows } = await db.query<{ name: string }>(
    'select name from role_grant join token on token.id = token_id where team = $1 order by name',
    [team],
  );
  return rows.map(({ name }) => name);
}

/** A team whose selector differs from the one by which its monitors were decided. Null: no such team. */
export interface UnsettledTeam {
  readonly id: string;
  readonly before: Selector | null;
  readonly after: Selector | null;
}

export const UNSETTLED = `select id, s.selector as before, t.selector as after
  from team t full join settled_team s using (id) where t.selector is distinct from s.selector`;

export async function selectUnsettled(db: Queryable): Promise<UnsettledTeam[]> {
  return (await db.query<UnsettledTeam>(UNSETTLED)).rows;
}

export async function settleTeams(tx: Queryable): Promise<void> {
  await tx.query(
    `with gone as (delete from settled_team where id not in (select id from team))
     insert into settled_team select id, selector from team
     on conflict (id) do update set selector = excluded.selector`,
  );
}

/** The routing tree's one row. */
import type { Routing } from '@trustmonitor/protocol';
import { selectReceivers } from '../platform/store/channels.ts';
import type { Queryable } from '../platform/store/database.ts';
import { fromStored, toStored } from './stored-routing.ts';

/** The stored routing tree, or null. */
export async function selectRouting(db: Queryable): Promise<Routing | null> {
  const { rows } = await db.query<{ definition: Routing }>('select definition from routing', [], {
    isCacheable: true,
  });
  return rows[0] === undefined ? null : fromStored(rows[0].definition);
}

export async function upsertRouting(tx: Queryable, tree: Routing): Promise<void> {
  const definition = toStored(
    tree,
    (await selectReceivers(tx)).map(({ id }) => id),
  );
  await tx.query(
    `insert into routing (definition) values ($1)
     on conflict (only_row) do update set definition = excluded.definition, updated_at = $now`,
    [definition],
  );
}

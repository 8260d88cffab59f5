/** A file's `routing` replaces the tree, except for the named escalations that Terraform or the console has made. */
import {
  escalationIdOf,
  keepEscalations,
  type Routing,
  type RoutingInput,
} from '@trustmonitor/protocol';
import { selectRouting } from '../../messages/routing-table.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredRouting {
  readonly definition: Routing;
  /** The ids of the escalations that a file has applied. */
  readonly filed: readonly string[];
  readonly owner: null;
}

const listIds = ({ routes = [] }: Routing | RoutingInput): string[] =>
  routes.flatMap((rule) => escalationIdOf(rule) ?? []);

export async function selectStoredRouting(db: Queryable): Promise<StoredRouting> {
  const { rows } = await db.query<{ filed: string[] }>(
    'select filed_escalations as filed from routing',
  );
  return { definition: (await selectRouting(db)) ?? {}, filed: rows[0]?.filed ?? [], owner: null };
}

/** The tree once a file with this routing is applied. */
export function withOtherEscalations(routing: Routing, stored: StoredRouting | null): Routing {
  const replaced = new Set([...listIds(routing), ...(stored?.filed ?? [])]);
  const before = stored?.definition.routes ?? [];
  const routes = keepEscalations(routing.routes ?? [], before, (id) => !replaced.has(id));
  return routes.length === 0 ? routing : { ...routing, routes };
}

export async function recordFiledEscalations(tx: Queryable, filed: RoutingInput): Promise<void> {
  await tx.query('update routing set filed_escalations = $1 where filed_escalations <> $1', [
    listIds(filed),
  ]);
}

/** An escalation that was deleted is not a file's when somebody makes it again. */
export async function forgetDeletedEscalations(tx: Queryable, tree: Routing): Promise<void> {
  await tx.query(
    `update routing set filed_escalations = array(select unnest(filed_escalations) intersect select unnest($1::text[]))
      where not filed_escalations <@ $1`,
    [listIds(tree)],
  );
}

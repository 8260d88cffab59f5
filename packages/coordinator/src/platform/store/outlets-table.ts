/** An outlet is something through which outsiders read about monitors: a status page, an SLA or a limited channel. */
import {
  confine,
  isSelected,
  selectsMonitors,
  type Claim,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export type OutletKind = 'status_page' | 'sla' | 'channel';
export type OutletKey = `${OutletKind}/${string}`;

export interface Outlet {
  readonly key: OutletKey;
  readonly selectors: readonly Selector[];
  readonly claim: Claim | null;
  readonly client: string | null;
  /** A status page that `/status` names. */
  readonly isListed: boolean;
}

export const isPageKey = (key: OutletKey): boolean => key.startsWith('status_page/');

/** All, or the one with this key. */
export async function selectOutlets(
  db: Queryable,
  only: OutletKey | null = null,
): Promise<Outlet[]> {
  const { rows } = await db.query<Outlet>(
    `select * from (
     select 'status_page/' || id as key, jsonb_path_query_array(definition, 'lax $.groups[*].select') as selectors, claim,
            client, definition -> 'listed' is distinct from 'false' as "isListed" from status_page
     union all select 'sla/' || id, jsonb_build_array(spec -> 'selector'), claim, client, false from sla where id is not null
     union all select 'channel/' || id, jsonb_build_array(definition -> 'only'), null, client, false from limited_channel
     ) as outlet where $1::text is null or key = $1 order by key`,
    [only],
  );
  return rows.map((row) => ({ ...row, selectors: row.selectors.filter(selectsMonitors) }));
}

export async function updateOutletClients(
  tx: Queryable,
  all: readonly Pick<Outlet, 'key' | 'client'>[],
): Promise<void> {
  if (all.length === 0) return;
  const update = (table: string, kind: OutletKind): string =>
    `update ${table} o set client = new.client, is_assigned = true from new where new.key = '${kind}/' || o.id`;
  await tx.query(
    `with new as (select * from json_to_recordset($1) as given (key text, client text)),
          pages as (${update('status_page', 'status_page')}), slas as (${update('sla', 'sla')})
     ${update('limited_channel', 'channel')}`,
    [JSON.stringify(all.map(({ key, client }) => ({ key, client })))],
  );
}

export const selects = (outlet: Outlet | undefined, monitor: Selectable): boolean =>
  outlet?.selectors.some((one) => isSelected(monitor, confine(one, outlet.claim, outlet.client))) ??
  false;

/** The keys of those that select the monitor. */
export const listOutletsOf = (outlets: readonly Outlet[], monitor: Selectable): OutletKey[] =>
  outlets.filter((outlet) => selects(outlet, monitor)).map(({ key }) => key);

/** The group names and patterns in its selectors. */
export const listNamedGroups = ({ selectors }: Pick<Outlet, 'selectors'>): string[] => [
  ...new Set(selectors.flatMap(({ groups = [] }) => groups)),
];

/** Who outside reads about a monitor. A client is no resource: it is known by its status page, its SLA or its limited channel. */
import {
  confine,
  isSelected,
  selectsMonitors,
  type Claim,
  type ConfinedSelector,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';
import { randomUUID } from 'node:crypto';
import type { Queryable } from './database.ts';

export type ClientKey = `${'status_page' | 'sla' | 'channel'}/${string}`;

export interface Client {
  readonly key: ClientKey;
  readonly selectors: readonly ConfinedSelector[];
}

/** One company may have a page for each product, so a page alone keeps no signed file from anybody. */
export const isPageKey = (key: ClientKey): boolean => key.startsWith('status_page/');

/** What a deleted client is remembered as. A later one with its id is somebody else. */
export const endKey = (key: ClientKey): ClientKey => `${key}/${randomUUID()}`;

export const isEndedKey = (key: ClientKey): boolean => key.split('/').length > 2;

/** All, or the one with this key. */
export async function selectClients(
  db: Queryable,
  only: ClientKey | null = null,
): Promise<Client[]> {
  const { rows } = await db.query<{ key: ClientKey; selectors: Selector[]; claim: Claim | null }>(
    `select * from (
     select 'status_page/' || id as key, jsonb_path_query_array(definition, 'lax $.groups[*].select') as selectors, claim
       from status_page
     union all select 'sla/' || id, jsonb_build_array(spec -> 'selector'), claim from sla where id is not null
     union all select 'channel/' || id, jsonb_build_array(definition -> 'only'), null from limited_channel
     ) as client where $1::text is null or key = $1 order by key`,
    [only],
  );
  return rows.map(({ key, selectors, claim }) => ({
    key,
    selectors: selectors.filter(selectsMonitors).map((one) => confine(one, claim)),
  }));
}

export const selects = (client: Client | undefined, monitor: Selectable): boolean =>
  client?.selectors.some((one) => isSelected(monitor, one)) ?? false;

/** The keys of those that select the monitor. */
export const listClientsOf = (clients: readonly Client[], monitor: Selectable): ClientKey[] =>
  clients.filter((client) => selects(client, monitor)).map(({ key }) => key);

/** The group names and patterns in its selectors. */
export const listNamedGroups = (client: Client | undefined): string[] => [
  ...new Set(client?.selectors.flatMap(({ groups = [] }) => groups)),
];

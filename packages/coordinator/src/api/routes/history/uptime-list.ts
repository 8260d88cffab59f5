/** The parameters with which `GET /v1/uptime` searches, sorts and returns one page. */
import type { Span } from '@trustmonitor/evidence';
import {
  HOLDS,
  LIST_SORTS,
  SHOWN_STATES,
  Selector,
  parserOf,
  writtenText,
  type UptimeOverview,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type, { type Static } from 'typebox';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectMatchingIds,
  selectMonitorRows,
  type MonitorRow,
} from '../../../platform/store/monitor-lists.ts';
import { reachOf } from '../../../platform/teams/index.ts';
import type { Listing } from '../../../publishing/overview/listing.ts';
import { reachFor } from '../../http/access/auth.ts';
import { reachIn } from '../../http/access/teams.ts';
import { filterOf, type MonitorSelection } from '../../http/monitor-selection.ts';

const MAX_MONITORS = 10_000_000;

export const ListParameters = {
  search: Type.Optional(
    writtenText(
      Type.String({
        maxLength: 200,
        description:
          'Words that must all occur in the id, name, type, target, group or labels (`key=value`).',
      }),
    ),
  ),
  selector: Type.Optional(
    Type.String({
      maxLength: 8_000,
      description: 'A selector as JSON, such as `{"monitors":["api-*"]}`.',
    }),
  ),
  shown: Type.Optional(
    Type.Array(Type.Enum([...SHOWN_STATES]), {
      maxItems: SHOWN_STATES.length,
      description:
        'Like `state`, but a monitor in maintenance has that state. Repeat to match any of several.',
    }),
  ),
  is: Type.Optional(Type.Enum([...HOLDS], { description: '`silenced` needs `incidents:read`.' })),
  ungrouped: Type.Optional(Type.Boolean({ description: 'Only monitors without a group.' })),
  sort: Type.Optional(
    Type.Enum([...LIST_SORTS], {
      description:
        '`-` reverses. `state` puts the worst first, and `group` does so in each group. ' +
        'Monitors without an uptime or latency come last. Default: `id`.',
    }),
  ),
  offset: Type.Optional(
    Type.Integer({ minimum: 0, maximum: MAX_MONITORS, description: 'How many monitors to skip.' }),
  ),
  limit: Type.Optional(
    Type.Integer({ minimum: 1, maximum: MAX_MONITORS, description: 'Default: all monitors.' }),
  ),
  totals: Type.Optional(
    Type.Boolean({ description: 'Also count the monitors by state and group.' }),
  ),
};

type Query = Static<Type.TObject<typeof ListParameters & typeof MonitorSelection>>;

/** These need the monitors' definitions, so the database applies them. */
const STORED_FILTERS = [
  'client',
  'label',
  'q',
  'state',
  'type',
  'verdict',
  'enabled',
  'owner',
] as const;

const selectorParser = parserOf(Selector);

function readSelector(text: string): Selector {
  try {
    return selectorParser.parse(JSON.parse(text));
  } catch (error) {
    const hint = 'Write it as JSON, such as {"groups":["Shop"]}.';
    throw invalidInput('/selector', `the selector is not valid: ${(error as Error).message}`, hint);
  }
}

interface Sources {
  readonly database: Queryable;
  readonly listing: Listing;
}

/** The rows of the page, in order. */
export async function selectPage(
  request: Pick<FastifyRequest, 'token' | 'permission'> & { readonly query: Query },
  { database, listing }: Sources,
  period: Span,
  nowMs: number,
): Promise<Pick<UptimeOverview, 'total' | 'totals'> & { readonly rows: MonitorRow[] }> {
  const { query, token } = request;
  const reach = reachIn(request);
  if (!Object.keys(ListParameters).some((name) => name in query)) {
    const rows = await selectMonitorRows(database, filterOf(query, await reach.ids(database)));
    return { rows, total: rows.length };
  }
  const { search, shown, is, ungrouped = false, sort = 'id', offset = 0, limit = Infinity } = query;
  if (ungrouped && query.group !== undefined)
    throw invalidInput('/ungrouped', 'give either group or ungrouped, not both');
  const among = STORED_FILTERS.some((name) => name in query)
    ? new Set(await selectMatchingIds(database, filterOf(query, null)))
    : null;
  const { entries, totals } = await listing.list({
    reach,
    silences:
      is === 'silenced'
        ? reachFor(request, 'incidents:read')
        : token && reachOf(token, 'incidents:read'),
    among,
    group: ungrouped ? null : query.group,
    search,
    selector: query.selector === undefined ? undefined : readSelector(query.selector),
    shown,
    is,
    sort,
    period,
    nowMs,
  });
  const ids = entries.slice(offset, offset + limit).map(({ id }) => id);
  const found = await selectMonitorRows(database, filterOf({}, ids));
  const byId = new Map(found.map((row) => [row.id, row]));
  const rows = ids.flatMap((id) => byId.get(id) ?? []);
  return { rows, total: entries.length, ...(query.totals === true && { totals }) };
}

/** Which monitored sites are post-quantum. */
import {
  findKeyExchange,
  formatTimestamp,
  isPostQuantum,
  isProbed,
  KeyExchangeResource,
  PageOf,
  PageQuery,
  Strict,
  targetOf,
  uuid7Time,
  type Monitor,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import { newRoundId } from '../../../core/rounds/round-id.ts';
import { selectMonitorPlaces } from '../../../platform/store/monitor-lists.ts';
import { selectMonitors } from '../../../platform/store/monitors.ts';
import { selectLastGood, selectLastRounds } from '../../../platform/store/rounds/index.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { cursorOf, filterOf, MonitorSelection, orderOf } from '../../http/monitor-selection.ts';
import { limitOf, pageOf } from '../../http/pagination.ts';

export function keyExchangeRoutes(app: Router, { database, clock }: ApiContext): void {
  endpoints(app, 'monitors').get('/v1/key-exchanges', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'List the TLS key exchange of each monitor, and whether it is post-quantum',
    description:
      'That of an HTTPS or `tls` monitor that has passed no check in two days is null. Leaves out monitors that are paused or unchecked, and others that have passed no check over TLS. So a page can be short or empty, and still have a successor.',
    querystring: Strict({ ...PageQuery.properties, ...MonitorSelection }),
    response: { 200: PageOf(KeyExchangeResource) },
    handler: async (request) => {
      const { query } = request;
      const limit = limitOf(query);
      const filter = filterOf(query, await reachIn(request).ids(database));
      const order = orderOf('id', query.cursor);
      const page = pageOf(
        await selectMonitorPlaces(database, filter, order, limit + 1),
        limit,
        cursorOf,
      );
      const monitors = (
        await selectMonitors(
          database,
          page.data.map(({ id }) => id),
        )
      )
        .map(({ definition }) => definition)
        .filter(({ enabled, check }) => enabled && isProbed(check))
        .toSorted((a, b) => (a.id < b.id ? -1 : 1));
      const round = newRoundId(clock());
      const passes = await selectLastGood(
        database,
        monitors.map(({ id }) => ({ monitor: id, round })),
      );
      const failing = monitors.filter((one) => !passes.has(one.id) && asksForTls(one));
      const rounds = await selectLastRounds(
        database,
        failing.map(({ id }) => id),
      );
      const lastRounds = new Map(rounds.map(({ monitor, id }) => [monitor, id]));
      return {
        ...page,
        data: monitors.flatMap(
          (one) =>
            showKeyExchange(one, passes.get(one.id)) ??
            showUnknown(one, lastRounds.get(one.id)) ??
            [],
        ),
      };
    },
  });
}

const asksForTls = ({ check }: Monitor): boolean =>
  check.type === 'tls' || /^https:/i.test(targetOf(check));

/** A result that failed names no key exchange. */
function showUnknown({ id, check }: Monitor, round?: Uuid7): KeyExchangeResource | null {
  if (round === undefined) return null;
  const checkedAt = formatTimestamp(uuid7Time(round));
  return { monitor: id, target: targetOf(check), keyExchange: null, postQuantum: null, checkedAt };
}

function showKeyExchange(
  { id, check }: Monitor,
  passes: readonly Result[] = [],
): KeyExchangeResource | null {
  const seen = passes
    .filter(({ response }) => response?.tlsVersion)
    .toSorted((a, b) => (a.round < b.round ? 1 : -1))
    .map((result) => {
      const keyExchange = findKeyExchange(result);
      const postQuantum = keyExchange === null ? null : isPostQuantum(keyExchange);
      return { keyExchange, postQuantum, checkedAt: formatTimestamp(uuid7Time(result.round)) };
    });
  const weakest =
    seen.find(({ postQuantum }) => postQuantum === false) ??
    seen.find(({ postQuantum }) => postQuantum) ??
    seen[0];
  return weakest === undefined ? null : { monitor: id, target: targetOf(check), ...weakest };
}

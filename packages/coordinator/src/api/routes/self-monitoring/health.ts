/** Liveness (`/healthz`) and readiness (`/readyz`). */
import { HealthResource, Strict, isPush } from '@trustmonitor/protocol';
import Type from 'typebox';
import { stretchIfStarved, within } from '@trustmonitor/timeouts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { errorText } from '../../../platform/runtime/errors.ts';

export function healthRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'health');
  api.get('/healthz', {
    scope: 'public',
    summary: 'Check liveness',
    response: { 200: Strict({ status: Type.Literal('ok') }) },
    handler: () => ({ status: 'ok' as const }),
  });
  api.get('/readyz', {
    scope: 'public',
    summary: 'Check readiness',
    description:
      'Fails while an outage would not be notified. With `scope=api` it fails only if this coordinator ' +
      'has nothing useful to serve, whatever the checks in its answer say: use that in load balancers.',
    querystring: Type.Object({ scope: Type.Optional(Type.Enum(['all', 'api'])) }),
    response: { 200: HealthResource, 503: HealthResource },
    handler: async ({ query }, reply) => {
      const health = await healthOf(context, query.scope);
      const isReady =
        health.status === 'ok' || (query.scope === 'api' && (await isUseful(context)));
      return reply.status(isReady ? 200 : 503).send(health);
    },
  });
}

/**
 * The API needs no broker. Without the database it still serves status pages, holds pings, and leads agents to the
 * broker, unless a peer that has the database does all that better. After a failover all coordinators reload at once,
 * so a reload takes none out of the load balancer.
 */
async function isUseful(context: ApiContext): Promise<boolean> {
  const { loop, bus, pingIntake, directory, isBeingReplaced } = context;
  if (loop.canWrite || isBeingReplaced()) return true;
  return bus.connected ? !(await pingIntake.hasWritingPeer()) : directory.pages.size > 0;
}

export async function healthOf(context: ApiContext, scope: Scope = 'all'): Promise<HealthResource> {
  const { selfCheck } = context;
  const checks: Check[] = [
    await databaseCheck(context, scope),
    leaseCheck(context),
    brokerCheck(context),
    keyRingCheck(context, scope),
  ];
  if (scope === 'all' && selfCheck !== null) checks.push({ name: 'watching', ...selfCheck.health });
  return { status: checks.every(({ ok }) => ok) ? 'ok' : 'failing', checks };
}

type Scope = 'all' | 'api';
type Check = HealthResource['checks'][number];

/** A slower database counts as unavailable. A load balancer may wait only a second for its answer. */
const DATABASE_LIMIT_MS = { all: 2_000, api: 400 };

async function databaseCheck(context: ApiContext, scope: Scope): Promise<Check> {
  const { database, loop, findConnectionFault } = context;
  const limitMs = stretchIfStarved(DATABASE_LIMIT_MS[scope]);
  const answer = database.query('select 1').then(() => null, errorText);
  const [error, refusal] = await Promise.all([
    within(limitMs, answer, () => `no answer in ${limitMs} ms`),
    // A slow connection has not failed. A load balancer asks only what this coordinator can serve now.
    scope === 'all' ? within(limitMs, findConnectionFault(), () => null) : null,
  ]);
  const away =
    error ??
    (refusal && `new connections fail: ${refusal}`) ??
    (loop.isDatabaseUnavailable ? 'decisions cannot be written' : null);
  return { name: 'database', ok: away === null, detail: away ?? 'reachable' };
}

/** If no coordinator hears the regions, the agents may be gone, and the self-check reports that. */
function brokerCheck({ bus, brokerLink: { isDeaf }, roster }: ApiContext): Check {
  const name = 'broker';
  if (!bus.connected) return { name, ok: false, detail: 'away' };
  const unheard = `connected to ${bus.server}, but no quorum of regions is heard over it`;
  if (isDeaf) return { name, ok: false, detail: `${unheard}, while another coordinator hears one` };
  const isSearching = bus.hasOtherServers && roster.hearsMostRegions === false;
  return { name, ok: true, detail: isSearching ? unheard : 'connected' };
}

/** A coordinator without shards is still ready: it is a standby. */
function leaseCheck({ loop: { isFresh, ownedShards, shardCount } }: ApiContext): Check {
  const detail = isFresh
    ? `decides about ${ownedShards.length} of ${shardCount} shards`
    : 'its leases could not be renewed; it decides about nothing';
  return { name: 'lease', ok: isFresh, detail };
}

/** An expired key ring does not end readiness: alerts work, and the renewal comes through the API. */
function keyRingCheck(
  { keyRings: { members, ring }, clock, settled }: ApiContext,
  scope: Scope,
): Check {
  const regions = members.filter((member) => !isPush(member)).length;
  const isExpired = Math.min(clock(), settled()) >= Date.parse(ring.document.expires);
  const expiry = isExpired ? `; version ${ring.version} expired at ${ring.document.expires}` : '';
  return {
    name: 'keyring',
    ok: regions > 0 || scope === 'api',
    detail: `${regions} ${regions === 1 ? 'region' : 'regions'} enrolled${expiry}`,
  };
}

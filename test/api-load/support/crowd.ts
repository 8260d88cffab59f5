/**
 * Calls each route of the OpenAPI document with 40 clients at once, so a new route is covered without being listed.
 * Reads name what the network has, and writes name a resource of the client's own, with the document's example as body.
 */
import { DAY_MS, type CreatedToken, type MonitorResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { readDocument } from '../../../packages/coordinator/test/support/openapi-document.ts';
import { addSource, callOk, firing } from '../../../packages/coordinator/test/support/sources.ts';
import { FLICKERING, ROUTING, type BusyNetwork } from './busy-network.ts';

const CLIENTS = 40;
const PRECONDITION_REQUIRED = 428;
/** What is created can then be read, and is deleted last. */
const ORDER = ['POST', 'PUT', 'PATCH', 'GET', 'DELETE'];
/** Pages and files, which the document does not describe. */
const UNDOCUMENTED = [
  '/metrics',
  '/kuma/metrics',
  '/openapi.json',
  '/status/all/',
  '/status/all/api/v2/summary.json',
];
/** Refusals by a limit that the manual states, and that 40 clients exceed. */
const STATED_LIMIT = /\(limit checks\)|too many attempts/i;

interface Route {
  readonly method: string;
  readonly path: string;
  readonly example?: unknown;
}

export interface Visit {
  readonly route: string;
  readonly succeeded: number;
  readonly failures: readonly string[];
  readonly ms: number;
  /** The coordinator's longest stall meanwhile. */
  readonly stall: { readonly ms: number; readonly cpuMs: number };
}

export async function gatherCrowd(busy: BusyNetwork) {
  const { api, stalls } = busy;
  const document = await readDocument(api);
  const routes: Route[] = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { requestBody }]) => {
      const [media] = Object.values(requestBody?.content ?? {}) as { example?: unknown }[];
      return { method: method.toUpperCase(), path, example: media?.example };
    }),
  );
  routes.push(...UNDOCUMENTED.map((path) => ({ method: 'GET', path })));
  routes.sort((a, b) => ORDER.indexOf(a.method) - ORDER.indexOf(b.method));
  const tokens: string[] = [];
  for (let i = 0; i < CLIENTS; i += 1) {
    const body = { name: `client-${i}`, scopes: ['admin'] };
    tokens.push((await callOk<CreatedToken>(api, 'POST', '/v1/tokens', body)).token);
  }
  const writer = await openWriter(busy);

  async function visit(route: Route): Promise<Visit> {
    const write = await writer(route);
    const [startMs, seen] = [performance.now(), stalls.length];
    const answers = await Promise.all(
      tokens.map((token, i) => send(api.url, token, route, write(i))),
    );
    const failed = answers.filter(
      ({ status, text }) => (status >= 500 || status === 429) && !STATED_LIMIT.test(text),
    );
    return {
      route: `${route.method} ${route.path}`,
      succeeded: answers.filter(({ status }) => status < 300).length,
      failures: [
        ...new Set(
          failed.map(({ status, text }) => `${status} ${/"detail":"(.*?)",/.exec(text)?.[1]}`),
        ),
      ],
      ms: performance.now() - startMs,
      stall: stalls.slice(seen).reduce((a, b) => (b.ms > a.ms ? b : a), { ms: 0, cpuMs: 0 }),
    };
  }
  return async (): Promise<Visit[]> => {
    const visits: Visit[] = [];
    for (const route of routes) visits.push(await visit(route));
    return visits;
  };
}

interface Call {
  readonly path: string;
  readonly body: unknown;
}

/** Discards the body of a success: this process also serves the targets, which parsing megabytes would delay. */
async function send(url: string, token: string, { method }: Route, { path, body }: Call) {
  const ask = (more: Record<string, string>) =>
    fetch(url + path, {
      method,
      headers: {
        authorization: `Bearer ${token}`,
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...more,
      },
      body: body === undefined ? null : JSON.stringify(body),
    });
  let response = await ask({});
  if (response.status === PRECONDITION_REQUIRED) {
    await response.body?.cancel();
    response = await ask({ 'if-match': '*' });
  }
  const { ok, status } = response;
  if (!ok) return { status, text: await response.text() };
  // The stream of events never ends.
  await (path === '/v1/events'
    ? response.body?.cancel()
    : response.body?.pipeTo(new WritableStream()));
  return { status, text: '' };
}

/** Returns what writes a route's call for each client. */
async function openWriter({ api, origin, file, stageOutage }: BusyNetwork) {
  await stageOutage();
  const hook = await addSource(api, 'prometheus');
  const events = await addSource(api, 'events', { type: 'pagerduty' });
  const job = { name: 'job', type: 'heartbeat', heartbeat: { period: '1d' } };
  const { pingUrl } = await callOk<MonitorResource>(api, 'PUT', '/v1/monitors/job', job);
  const bodies = listBodies(file, events.key);

  /** The newest entry of the list that the path begins with. */
  async function findId(path: string): Promise<string | undefined> {
    const [list = ''] = path.split('/{');
    if (list === path || list.endsWith('/monitors')) return undefined;
    const from = list === '/v1/rounds' ? '/v1/monitors/m0/rounds' : list;
    const { body } = await api.call<{ data?: Record<string, string>[] } | null>('GET', from);
    const [entry] = body?.data ?? [];
    return entry?.['id'] ?? entry?.['agent'] ?? entry?.['region'];
  }

  return async ({ method, path, example }: Route) => {
    // Nobody writes to the network's own channel, agents and tokens, or pages would rightly stop.
    const isShared = method === 'GET' || /^\/v1\/(?:incidents|warnings)\//.test(path);
    const found = isShared ? await findId(path) : undefined;
    return (i: number): Call => {
      const own = `crowd-${i}`;
      const id = found ?? (method === 'GET' ? FLICKERING[i % FLICKERING.length]! : own);
      const filled = path
        .replace('/ping/{monitor}/{secret}', new URL(pingUrl!).pathname)
        .replace('/alerts/{secret}', hook.path)
        .replaceAll(/\{(?:revision|exitCode)\}/g, '1')
        .replaceAll(/\{\w+\}/g, id);
      const text = JSON.stringify(bodies[`${method} ${path}`]?.(own) ?? example) as
        | string
        | undefined;
      const local = text
        ?.replaceAll(/https:\/\/[^"]+/g, `${origin}/${own}`)
        .replaceAll(/"checkout"/gi, `"${own}"`);
      const query = method === 'GET' ? (listQueries(id)[path] ?? '') : '';
      return { path: filled + query, body: local && JSON.parse(local) };
    };
  };
}

/** Where the example would be no work, or would rightly change who is paged. */
function listBodies(
  file: BusyNetwork['file'],
  key: string,
): Record<string, (own: string) => unknown> {
  const soon = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();
  const window = (id: string) => ({
    id,
    selector: { monitors: [id] },
    from: soon(1),
    until: soon(2),
    reason: 'work',
  });
  return {
    'POST /v1/plan': () => file,
    'POST /v1/apply': (own) => ({
      owner: 'terraform',
      monitors: [{ name: `applied-${own}`, url: 'https://a.example' }],
    }),
    'POST /v1/bulk': (own) => ({ match: { monitors: [own] }, action: 'pause' }),
    'PUT /v1/routing': () => ROUTING,
    'POST /v1/silences/preview': () => ({ match: { monitors: ['m0'] } }),
    'POST /v1/routing/preview': () => ({ monitor: 'm0' }),
    'POST /v1/wording/preview': () => ({ wording: { title: '{{ title }}' } }),
    'PUT /v1/globalping': () => ({ enabled: false }),
    'POST /v1/silences': (own) => ({ match: { monitors: [own] }, until: soon(1), reason: 'work' }),
    'POST /v1/maintenance': window,
    'PUT /v1/maintenance/{id}': window,
    'PUT /v1/teams/{id}': (own) => ({ name: own, selector: { monitors: [own] } }),
    'PUT /v1/status-pages/{id}': (id) => ({
      id,
      title: id,
      groups: [{ name: 'All', select: { monitors: FLICKERING } }],
    }),
    'POST /v1/report-links': () => ({ monitor: 'm0', month: lastMonth() }),
    'POST /alerts/{secret}': (own) => ({ alerts: [firing(own)] }),
    'POST /v2/enqueue': (summary) => ({
      routing_key: key,
      event_action: 'trigger',
      payload: { summary, source: 'crowd', severity: 'critical' },
    }),
  };
}

const lastMonth = (): string => new Date(new Date().setUTCDate(0)).toISOString().slice(0, 7);

/** The longest periods, and the largest pages. */
function listQueries(monitor: string): Record<string, string> {
  const from = (days: number) => `?from=${new Date(Date.now() - days * DAY_MS).toISOString()}`;
  const report = `?monitor=${monitor}&month=${lastMonth()}`;
  return {
    '/v1/monitors': '?limit=200',
    '/v1/monitors/{id}/history': from(364),
    '/v1/monitors/{id}/uptime': '?window=90d',
    '/v1/monitors/{id}/report': `?month=${lastMonth()}`,
    '/v1/uptime': from(89),
    '/v1/reports': report,
    '/v1/reports/pdf': report,
    '/v1/reports/preview': report,
    '/v1/status-page-preview': '?group=*&title=All',
    '/v1/dora': '?service=crowd-0',
    '/v1/status-pages/{id}/files': '?base=https://status.example/',
  };
}

/** 5,000 alerts as ten Alertmanagers would send them at once. Resolves when all are routed. */
export async function sendStorm({ api, sql }: BusyNetwork): Promise<void> {
  const source = await addSource(api, 'storm');
  await Promise.all(
    Array.from({ length: 10 }, (_, sender) =>
      source.send(
        ...Array.from({ length: 500 }, (_unused, i) =>
          firing('InstanceDown', { instance: `host-${sender}-${i}`, severity: 'critical' }),
        ),
      ),
    ),
  );
  await until(
    'the storm to be routed',
    async () => (await sql.count('alert_event', 'routed_at is null')) === 0,
  );
}

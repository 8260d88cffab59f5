import type { ApiClient } from './api-client.ts';
import { addSource, firing } from './sources.ts';

/** One call for each route of warnings and alerts, about a warning that this raises. */
export async function warningSamples(api: ApiClient) {
  const source = await addSource(api, 'sample-warnings');
  await source.send(firing('Sample'));
  const id = (await source.listOpen())[0]!.id;
  const sample = (list: string) => ({
    [`GET ${list}`]: () => ({ path: `${list}?state=open`, status: 200 }),
    [`POST ${list}/{id}/ack`]: () => ({ path: `${list}/${id}/ack`, status: 200, body: {} }),
    [`DELETE ${list}/{id}/ack`]: () => ({ path: `${list}/${id}/ack`, status: 204 }),
    [`GET ${list}/{id}`]: () => ({ path: `${list}/${id}`, status: 200 }),
  });
  return {
    'GET /v1/domains': () => ({ path: '/v1/domains', status: 200 }),
    'GET /v1/key-exchanges': () => ({ path: '/v1/key-exchanges', status: 200 }),
    'GET /v1/firing-alerts': () => ({ path: '/v1/firing-alerts', status: 200 }),
    'GET /v1/alert-review': () => ({ path: '/v1/alert-review', status: 200 }),
    'GET /v1/alert-review/alerts': () => ({ path: '/v1/alert-review/alerts', status: 200 }),
    'POST /v1/replay': () => ({ path: '/v1/replay', status: 200, body: { routing: {} } }),
    'GET /v1/monitors/{id}/tuning': () => ({ path: '/v1/monitors/shown/tuning', status: 200 }),
    ...sample('/v1/warnings'),
    ...sample('/v1/alerts'),
  };
}

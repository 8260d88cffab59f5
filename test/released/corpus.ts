/** What `behaviour.test.ts` has the previous release judge, and then its upgrade. */
import type { RequestListener } from 'node:http';

const KEY = { 'x-app-key': 'abcdef123456' };

/** `elsewhere` is another origin with the same pages. */
export const servePages =
  (elsewhere: string): RequestListener =>
  ({ url = '', headers }, response) => {
    const [, page, number = '0'] = url.split('/');
    if (page === 'status') response.writeHead(Number(number));
    if (page === 'hops' && number !== '0')
      response.writeHead(302, { location: `/hops/${Number(number) - 1}` });
    if (page === 'away') response.writeHead(302, { location: new URL('/keyed', elsewhere).href });
    if (page === 'keyed' && headers['x-app-key'] !== KEY['x-app-key']) response.writeHead(401);
    if (page === 'challenge') response.writeHead(403, { 'cf-mitigated': 'challenge' });
    if (page === 'events') response.writeHead(200, { 'content-type': 'text/event-stream' });
    if (page === 'stall' || page === 'events') response.write('\n');
    else response.end('{"state":"ok"}');
  };

/** Monitors by their id. */
export function listTargets(site: URL, closedPort: number): Record<string, object> {
  const at = (path: string) => ({ url: new URL(path, site).href });
  return {
    healthy: at('/'),
    broken: at('/status/503'),
    'expected-404': { ...at('/status/404'), expected_status: 404 },
    'wrong-body': { ...at('/'), assertions: ['body contains "welcome"'] },
    stream: at('/events'),
    'stalled-body': at('/stall'),
    'plain-http2': { ...at('/'), http: { version: '2' } },
    limited: { ...at('/status/429'), expected_status: 200 },
    challenged: at('/challenge'),
    redirects: at('/hops/8'),
    'five-redirects': { ...at('/hops/8'), http: { maxRedirects: 5 } },
    'header-across-redirect': { ...at('/away'), http: { headers: KEY } },
    'lenient-http2': { ...at('/'), http: { version: '2' }, strict: { plainHttp2: false } },
    'lenient-header': {
      ...at('/away'),
      http: { headers: KEY },
      strict: { secretDetection: false },
    },
    'lenient-stall': { ...at('/stall'), strict: { wholeBody: false } },
    journey: {
      type: 'journey',
      steps: [{ name: 'Open', request: { ...at('/away'), headers: KEY, version: '2' } }],
    },
    'open-port': { type: 'tcp', host: site.hostname, port: Number(site.port) },
    'closed-port': { type: 'tcp', host: site.hostname, port: closedPort },
  };
}

/** What follows a heartbeat's URL. */
export const PINGS = [
  '',
  '/start',
  '/fail',
  '/0',
  '/3',
  '?status=up&msg=OK&ping=',
  '?status=down',
  '?status=0',
  '?status=200',
  '?status=500',
  '?status=finished',
  '?status=maybe',
  '?success=yes',
  '?success=false',
  '?msg=a&msg=b',
  '?host=db-1',
];

export const CHANNELS = ['chat', 'pager', 'staging'];

export const ROUTING = {
  notify: ['chat'],
  groupInterval: '1s',
  routes: [
    {
      match: { labels: { team: 'shop' } },
      severity: ['critical'],
      notify: ['pager'],
      continue: true,
    },
    { match: { groups: ['Staging *'] }, notify: ['staging'] },
  ],
};

/** Heartbeats by their id, which the test fails to see who is notified. */
export const ROUTED: Readonly<Record<string, object>> = {
  unmatched: {},
  labelled: { labels: { team: 'shop' } },
  both: { labels: { team: 'shop' }, group: 'Staging EU' },
  'own-alerts': { labels: { team: 'shop' }, alerts: [{ notify: 'staging' }] },
};

const ORIGIN = 'https://dashboard.example';

/** The coordinator's settings, each with a way to see its effect. */
export const SETTINGS: Readonly<
  Record<string, { readonly value: string; observe(api: string): Promise<unknown> }>
> = {
  TM_CORS_ORIGINS: {
    value: ORIGIN,
    observe: async (api) =>
      (await fetch(`${api}/v1/keys/root`, { headers: { origin: ORIGIN } })).headers.get(
        'access-control-allow-origin',
      ),
  },
  TM_METRICS_PUBLIC: { value: '1', observe: async (api) => (await fetch(`${api}/metrics`)).status },
  TM_SHARDS: {
    value: '32',
    // Shards are split one by one after the start, and the test waits for a value.
    observe: async (api) => /of 32 shards/.exec(await (await fetch(`${api}/readyz`)).text())?.[0],
  },
};

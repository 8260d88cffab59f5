/** Redirect chains: their destinations, and which parts of the request are forwarded. */
import type { IncomingMessage } from 'node:http';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { startDnsServer } from '../../dns-server.ts';
import { probeAt } from '../../probing.ts';
import { askCurl } from '../curl.ts';
import { type Comparison, type Generator, Random } from '../generator.ts';

/** Separate names per behaviour, since one curl process shares cookies between requests. */
interface Place {
  readonly home: string;
  readonly subdomain: string;
  readonly other: string;
}

const LOCATIONS: Readonly<Record<string, (place: Place) => string>> = {
  'an address': ({ home }) => `http://${home}/a?x=1&y=%2F`,
  'an address in capitals': ({ home }) => `HTTP://${home.toUpperCase()}/Up`,
  'an address without its scheme': ({ home }) => `//${home}/f`,
  'a path': () => '/b/c/d',
  'a relative path': () => 'e/f',
  'a path upwards': () => '../g/./h',
  'a query alone': () => '?page=2',
  'a path in UTF-8': () => Buffer.from('/größe/日本').toString('latin1'),
  'a path with a space': () => '/a b',
  'a fragment': () => '/i#part',
  'a subdomain': ({ subdomain }) => `http://${subdomain}/j`,
  'another host': ({ other }) => `http://${other}/b/k`,
};

const COOKIES: Readonly<Record<string, (place: Place) => string>> = {
  'a cookie': () => 'a=1',
  'a cookie with a quoted value': () => 'b="x y"; Path=/',
  'a cookie for the domain': ({ home }) => `c=3; Path=/; Domain=${home.replace(/:.*/, '')}`,
  'a cookie for a path': () => 'd=4; Path=/b',
  'a cookie for TLS': () => 'e=5; Path=/; Secure',
  'a cookie that is gone': () => 'a=; Max-Age=0',
  'a cookie for another domain': ({ other }) => `f=6; Domain=${other.replace(/:.*/, '')}`,
};

const STATUSES = [301, 302, 303, 307, 308];
const MAX_HOPS = 4;

interface Hop {
  readonly status: number;
  readonly location: string;
  readonly cookie: string | null;
}

interface Behaviour {
  readonly oddities: readonly string[];
  readonly isPost: boolean;
  readonly hasPassword: boolean;
  readonly home: string;
  readonly hops: readonly Hop[];
}

export const redirects: Generator = {
  name: 'redirects',
  share: 0.25,
  async compare(seed, count) {
    const names = await startDnsServer(({ name, type }) => ({
      answers: type === 'A' ? [{ name, type, data: '127.0.0.1' }] : [],
    }));
    const target = await startHttpTarget();
    const behaviours = behavioursOf(new Random(seed), count, target.port);
    /** The requests received, by client and case. */
    const requests = new Map<string, object[]>();
    target.handler = (request, response) => {
      void requestOf(request).then((shown) => {
        const client = String(request.headers['x-client']);
        const before = requests.get(client) ?? [];
        requests.set(client, [...before, shown]);
        const hop = behaviours[Number(client.split('-')[1])]?.hops[before.length];
        if (hop === undefined) return response.end('here');
        const { status, location, cookie } = hop;
        return response
          .writeHead(status, { location, ...(cookie !== null && { 'set-cookie': cookie }) })
          .end();
      });
    };
    try {
      const byCurl = await askCurl(behaviours.map(forCurl));
      const comparisons: Comparison[] = [];
      for (const [i, { oddities, isPost, hasPassword, home, hops }] of behaviours.entries()) {
        const attempt = await probeAt(
          {
            url: `http://${home}/start/here`,
            http: {
              headers: { 'x-client': `probe-${i}` },
              ...(isPost && { method: 'POST', body: 'x=1' }),
              ...(hasPassword && { auth: { basic: { username: 'me', password: 'secret' } } }),
            },
            assertions: ['status < 1000'],
          },
          { resolver: { servers: [names.address], hostsFile: null } },
        );
        comparisons.push({
          oddities,
          ours: { status: attempt.response?.status, requests: requests.get(`probe-${i}`) },
          theirs: { curl: { status: byCurl[i]!.status, requests: requests.get(`curl-${i}`) } },
          notes: `${attempt.failure?.detail}; ${JSON.stringify(hops)}`,
        });
      }
      return comparisons;
    } finally {
      await Promise.all([target.close(), names.close()]);
    }
  },
};

/** What is odd about one redirect: where it leads, and the cookie that it sets. */
interface Redirect {
  readonly where: string;
  readonly cookie: string | null;
}

const PLAIN: Redirect = { where: 'a path', cookie: null };
const ALONE: readonly Redirect[] = [
  ...Object.keys(LOCATIONS).map((where) => ({ where, cookie: null })),
  ...Object.keys(COOKIES).map((cookie) => ({ ...PLAIN, cookie })),
];

function behavioursOf(random: Random, count: number, port: number): Behaviour[] {
  const draw = (): Redirect => ({
    where: random.pick(Object.keys(LOCATIONS)),
    cookie: random.chance(0.5) ? random.pick(Object.keys(COOKIES)) : null,
  });
  return Array.from({ length: count }, (_, i) => {
    const place: Place = {
      home: `s${i}.test:${port}`,
      subdomain: `www.s${i}.test:${port}`,
      other: `p${i}.test:${port}`,
    };
    const alone = ALONE[i];
    const drawn = Math.floor(random.next() * MAX_HOPS);
    const chain = alone === undefined ? Array.from({ length: drawn }, draw) : [alone];
    // The last hop shows what was forwarded.
    const hops = [...chain, PLAIN].map(({ where, cookie }) => ({
      status: random.pick(STATUSES),
      location: LOCATIONS[where]!(place),
      cookie: cookie === null ? null : COOKIES[cookie]!(place),
    }));
    const hasPassword = random.chance(0.3);
    const oddities = [
      ...chain.flatMap(({ where, cookie }) => (cookie === null ? [where] : [where, cookie])),
      ...(hasPassword ? ['a password'] : []),
      ...(comesBack(hops, place.home) ? ['home again'] : []),
    ];
    return { oddities, isPost: random.chance(0.3), hasPassword, home: place.home, hops };
  });
}

function comesBack(hops: readonly Hop[], home: string): boolean {
  const leaves = hops.findIndex(({ location }) => /^http:\/\/(?:www\.|p)/.test(location));
  return leaves >= 0 && hops.slice(leaves).some(({ location }) => isAt(location, home));
}

function isAt(location: string, host: string): boolean {
  return location
    .toLowerCase()
    .replace(/^http:/, '')
    .startsWith(`//${host}`);
}

function forCurl({ home, isPost, hasPassword }: Behaviour, i: number) {
  const options = [
    `header = "x-client: curl-${i}"`,
    ...(isPost ? ['data = "x=1"'] : []),
    ...(hasPassword ? ['user = "me:secret"'] : []),
  ];
  return { url: `http://${home}/start/here`, options };
}

/** The significant parts of a request, normalised because clients escape differently. */
async function requestOf(request: IncomingMessage): Promise<object> {
  let body = '';
  for await (const chunk of request as AsyncIterable<Buffer>) body += chunk.toString();
  const { method, url = '', headers } = request;
  return {
    method,
    host: headers.host?.toLowerCase(),
    url: url.replace(/%[89a-f][0-9a-f]/gi, (byte) => byte.toUpperCase()),
    cookies: (headers.cookie ?? '').split('; ').toSorted(),
    authorization: headers.authorization,
    body,
  };
}

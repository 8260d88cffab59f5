/** Which addresses the objects of a cluster give, and what a kubeconfig may not say. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { closedPort } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { KINDS, PREFIX, type KubeObject } from '../../src/discovery/kubernetes/kinds.ts';
import { findMonitors } from '../../src/discovery/wanted.ts';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../support/harness.ts';

type Written = Pick<KubeObject, 'spec' | 'status'> & { annotations?: Record<string, string> };

const objectOf = ({ annotations = {}, ...rest }: Written): KubeObject => ({
  metadata: { name: 'web', namespace: 'shop', uid: '1', resourceVersion: '1', annotations },
  ...rest,
});

const listeners = [
  { name: 'plain', protocol: 'HTTP', port: 80 },
  { name: 'secure', protocol: 'HTTPS', port: 443, hostname: '*.example.com' },
  { name: 'admin', protocol: 'HTTPS', port: 9443, hostname: 'admin.example.org' },
];
const gateways = new Map([['shop/edge', objectOf({ spec: { listeners } })]]);

function targetsOf(kind: string, written: Written): string[] {
  const described = KINDS.find(({ name }) => name === kind)!.describe!(objectOf(written), gateways);
  const object = { kind, name: 'shop/web', labels: written.annotations ?? {}, ...described };
  const found = findMonitors([object], { prefix: PREFIX, all: true, stored: new Map() });
  return [
    ...found.wanted.map(({ input }) => input.url ?? `${input.type} ${input.host}:${input.port}`),
    ...[...found.problems, ...found.notes].map(({ text }) => text),
  ];
}

const rule = (host: string, ...paths: string[]) => ({
  host,
  http: { paths: paths.map((path) => ({ path })) },
});
const route = (parent: object, ...hostnames: string[]) => ({
  parentRefs: [{ name: 'edge', ...parent }],
  hostnames,
});
const ports = [{ port: 8080 }, { port: 9090 }, { port: 53, protocol: 'UDP' }];
const balanced = (ip: string) => ({
  spec: { type: 'LoadBalancer', ports: [{ port: 25 }] },
  status: { loadBalancer: { ingress: [{ ip }] } },
});

test.each<[string, Written, string[]]>([
  [
    'Ingress',
    {
      spec: {
        tls: [{ hosts: ['*.example.com'] }],
        rules: [rule('a.example.com', '/'), rule('a.b.example.com', '/api(/|$)(.*)')],
      },
    },
    ['https://a.example.com/', 'http://a.b.example.com/api'],
  ],
  [
    'Ingress',
    {
      spec: {
        rules: [
          rule('*.example.com', '/'),
          rule('a.example.com', '/v[12]'),
          rule('a.internal', '/'),
        ],
      },
    },
    [
      '*.example.com/ is not checked: it is a pattern',
      'a.example.com/v[12] is not checked: it is a pattern',
    ],
  ],
  [
    'Ingress',
    {
      spec: { rules: [rule('a.internal', '/v[12]', '/b')] },
      annotations: {
        'trustmonitor/path': '/healthz',
        'alb.ingress.kubernetes.io/certificate-arn': 'arn',
      },
    },
    ['https://a.internal/healthz'],
  ],
  [
    'HTTPRoute',
    { spec: route({}, 'a.example.com', 'a.example.net') },
    ['https://a.example.com/', 'http://a.example.net/'],
  ],
  ['HTTPRoute', { spec: route({ sectionName: 'admin' }) }, ['https://admin.example.org:9443/']],
  [
    'HTTPRoute',
    { spec: route({ namespace: 'unseen' }, 'a.example.net') },
    ['https://a.example.net/'],
  ],
  ['HTTPRoute', { spec: route({ kind: 'Service' }, 'a.example.net') }, []],
  [
    'HTTPRoute',
    {
      spec: {
        ...route({ port: 443 }, 'a.example.com'),
        rules: [{ matches: [{ path: { value: '/a' } }, { method: 'POST' }] }],
      },
    },
    ['https://a.example.com/a', 'matches that need a method, a header or a query are not checked'],
  ],
  [
    'IngressRoute',
    {
      spec: {
        tls: {},
        routes: [{ match: 'Host(`a.example.com`) && Path(`/a`)' }, { match: 'Path(`/b`)' }],
      },
    },
    ['https://a.example.com/a', 'route 2 is not checked: it names no single host'],
  ],
  ['Service', { spec: { ports } }, []],
  [
    'Service',
    { spec: { ports }, annotations: { 'trustmonitor/discover': 'true' } },
    ['tcp web.shop.svc:8080', 'tcp web.shop.svc:9090'],
  ],
  [
    'Service',
    { spec: { ports }, annotations: { 'trustmonitor/path': '/up', 'trustmonitor/port': '9090' } },
    ['http://web.shop.svc:9090/up'],
  ],
  ['Service', balanced('203.0.113.9'), ['tcp 203.0.113.9:25']],
  ['Service', balanced('10.1.2.3'), []],
  ['Monitor', { spec: { url: 'https://a.example/' } }, ['https://a.example/']],
  [
    'Monitor',
    { spec: { url: 'https://a.example/', retries: 'x' } },
    [expect.stringMatching(/^spec\.retries: /)],
  ],
])('%s %j', (kind, written, targets) => {
  expect(targetsOf(kind, written)).toEqual(targets);
});

test('a kubeconfig that cannot be used is refused with the reason, and without its credentials', async () => {
  const KUBECONFIG = join(await scratchFolder(), 'config');
  const server = `https://127.0.0.1:${await closedPort()}`;
  const configOf = (user: string) =>
    `\uFEFFcurrent-context: a\r\ncontexts: [{ name: a, context: { cluster: a, user: a } }]\r\n` +
    `clusters: [{ name: a, cluster: { server: "${server}" } }]\r\nusers: [{ name: a, user: ${user} }]\r\n`;
  const run = async (text: string | null, ...args: string[]) => {
    if (text !== null) await writeFile(KUBECONFIG, text);
    const ran = await tm(['discover', 'kubernetes', '--print', ...args], { env: { KUBECONFIG } });
    expect(ran.stdout + ran.stderr).not.toContain('hunter2');
    return `${ran.code} ${ran.stderr}`;
  };
  expect(await run(null)).toMatch(/^2 .*there is no kubeconfig/);
  expect(await run(configOf('{ token: "hunter2 }'))).toMatch(/^2 .*is not valid YAML/);
  expect(await run(configOf('{ auth-provider: {} }'))).toMatch(
    /^2 .*auth-provider is not supported/,
  );
  expect(await run(configOf('{ tokenFile: gone }'))).toMatch(/^2 .*gone cannot be read/);
  expect(await run(configOf('{ exec: { command: ./gone } }'))).toMatch(
    /^2 .*plugin \.\/gone failed/,
  );
  expect(await run(configOf('{ token: hunter2 }'))).toMatch(
    `${EXIT.unreachable} error: Kubernetes at ${server}`,
  );
  expect(await run(null, '--context=b')).toMatch(/^2 .*has no context "b"/);
  expect(await run(null, '--namespace=../x')).toMatch(/^2 .*must be the name of a namespace/);
});

test('of two objects for one address, the one with HTTPS is checked', () => {
  const objects = (['http', 'https'] as const).map((scheme) => ({
    kind: 'IngressRoute',
    name: scheme,
    labels: {},
    skipped: [],
    routes: [{ scheme, host: 'a.example.com', path: '/' }],
  }));
  const { wanted, notes } = findMonitors(objects, {
    prefix: 'trustmonitor/',
    all: true,
    stored: new Map(),
  });
  expect(wanted.map(({ input }) => input.url)).toEqual(['https://a.example.com/']);
  expect(notes.map(({ object }) => object.name)).toEqual(['http']);
});

test.each<[Written, string[]]>([
  [
    { spec: route({}, 'api.example.com'), annotations: { 'trustmonitor/discover': 'true' } },
    ['grpc api.example.com:443'],
  ],
  [{ spec: route({}, 'api.example.com') }, [expect.stringContaining('set trustmonitor/discover')]],
  [
    {
      spec: {
        ...route({}, 'api.example.com'),
        rules: [{ matches: [{ method: { service: 'shop.Cart' } }] }],
      },
      annotations: { 'trustmonitor/discover': 'true' },
    },
    [expect.stringContaining('has no route to check'), expect.stringContaining('no rule matches')],
  ],
])('a GRPCRoute gets a health check, or a reason: %j', (written, targets) => {
  expect(targetsOf('GRPCRoute', written)).toEqual(targets);
});

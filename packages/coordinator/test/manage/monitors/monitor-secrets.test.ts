/** Which edits keep a stored secret, and which require entering it again. */
import { completeMonitorWithSecrets, type MonitorInput } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { requireKept } from '../../../src/manage/monitors/monitor-secrets.ts';
import type { StoredMonitor } from '../../../src/platform/store/monitors.ts';

type Input = Omit<MonitorInput, 'name'>;

const PEM = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----';
const SECRET = { secret: 'planted' };
const client = (key: object) => ({ certificate: PEM, key: key as { secretRef: string } });

function prepare(input: Input) {
  const { monitor, secrets } = completeMonitorWithSecrets({ ...input, name: 'M' });
  return { definition: monitor, secrets };
}

/** The faults of writing `now` where `before` is stored: pointers, and why. */
function faults(before: Input, now: Input): readonly (readonly [string, string])[] {
  const { definition, secrets } = prepare(before);
  const stored = { definition, sealedSecrets: secrets } as unknown as StoredMonitor;
  try {
    requireKept(prepare(now), stored);
    return [];
  } catch (error) {
    const { fields, hint } = error as {
      fields: { pointer: string; detail: string }[];
      hint: string;
    };
    expect(hint).toContain('{ secret: VALUE }');
    return fields.map(({ pointer, detail }) => [pointer, detail]);
  }
}

const kept = (name: string) => ({ secretRef: name });
const url = 'https://shop.example/health';
const auth = { bearer: kept('http.auth.token') };
const HTTP: Input = { url, http: { auth: { bearer: 'planted' } } };
const TCP: Input = {
  type: 'tcp',
  host: 'mail.example',
  port: 25,
  tcp: { script: [{ startTls: true }, { send: SECRET }] },
};
const sendKept = { send: kept('tcp.script.1.send') };
const GRPC: Input = { type: 'grpc', host: 'g.example', grpc: { headers: { 'x-key': SECRET } } };
const keyed = { headers: { 'x-key': kept('grpc.headers.x-key') } };
const WS: Input = { type: 'websocket', url: 'wss://w.example/', websocket: { send: SECRET } };
const SMTP: Input = {
  type: 'smtp',
  host: 'm.example',
  smtp: { security: 'starttls', tls: { client: client(SECRET) } },
};
const TLS: Input = { type: 'tls', host: 't.example', tls: { client: client(SECRET) } };
const stepAt = (to: string, password: object, name = 'Sign in') => ({
  name,
  request: { url: to, json: { password } },
});
const ELSEWHERE = { name: 'Else', request: { url: 'https://evil.example/' } };
const journey = (...steps: NonNullable<Input['steps']>): Input => ({ type: 'journey', steps });
const JOURNEY = journey(stepAt(url, SECRET));
const password = kept('steps.sign-in.json.password');

test.each<[string, Input, Input, string]>([
  ['the host of a step', JOURNEY, journey(stepAt('https://evil.example/', password)), '/url'],
  [
    'the host of another step',
    JOURNEY,
    journey(stepAt(url, password), ELSEWHERE),
    'steps that reach https://evil.example',
  ],
  [
    'the step',
    journey(stepAt(url, SECRET), stepAt(url, SECRET, 'Other')),
    journey({ name: 'Sign in', request: { url } }, stepAt(url, password, 'Other')),
    'another place',
  ],
  ['the host', HTTP, { url: 'https://evil.example/health', http: { auth } }, '/url'],
  ['the scheme', HTTP, { url: 'http://shop.example/health', http: { auth } }, '/url'],
  ['the port', HTTP, { url: 'https://shop.example:8443/', http: { auth } }, '/url'],
  ['the virtual host', HTTP, { url, http: { auth, headers: { Host: 'e' } } }, '/http/headers/host'],
  [
    'the proxy that sees it',
    HTTP,
    { url, http: { auth, proxy: 'http://evil.example:3128' } },
    '/http/proxy',
  ],
  [
    'certificate verification',
    HTTP,
    { url, http: { auth, tls: { verify: false } } },
    '/http/tls/verify',
  ],
  ['the CA', HTTP, { url, http: { auth, tls: { ca: PEM } } }, '/http/tls/ca'],
  [
    'the server name',
    HTTP,
    { url, http: { auth, tls: { serverName: 'e' } } },
    '/http/tls/serverName',
  ],
  [
    'the kind',
    HTTP,
    { type: 'websocket', url: 'wss://shop.example/', websocket: { send: kept('http.auth.token') } },
    'another place',
  ],
  ['the place', HTTP, { url, http: { body: kept('http.auth.token') } }, 'another place'],
  [
    'another place too',
    HTTP,
    { url, http: { auth, query: { k: kept('http.auth.token') } } },
    'another place',
  ],
  [
    'the host of a TCP script',
    TCP,
    { ...TCP, host: 'evil.example', tcp: { script: [{ startTls: true }, sendKept] } },
    '/host',
  ],
  [
    'the port of a TCP script',
    TCP,
    { ...TCP, port: 26, tcp: { script: [{ startTls: true }, sendKept] } },
    '/port',
  ],
  ['STARTTLS', TCP, { ...TCP, tcp: { script: [{ expect: 'x' }, sendKept] } }, '/tcp/script'],
  ['the host of a service', GRPC, { ...GRPC, host: 'evil.example', grpc: keyed }, '/host'],
  ['TLS for gRPC', GRPC, { ...GRPC, port: 443, grpc: { ...keyed, tls: false } }, '/grpc/tls'],
  [
    'the origin of a socket',
    WS,
    { ...WS, url: 'ws://w.example/', websocket: { send: kept('websocket.send') } },
    '/url',
  ],
  [
    'how mail is secured',
    SMTP,
    {
      ...SMTP,
      port: 587,
      smtp: { security: 'implicit', tls: { client: client(kept('smtp.tls.client.key')) } },
    },
    '/smtp/security',
  ],
  [
    'the host of a handshake',
    TLS,
    { ...TLS, host: 'e.example', tls: { client: client(kept('tls.tls.client.key')) } },
    '/host',
  ],
])('a secret is not kept when this changes: %s', (_what, before, now, why) => {
  const found = faults(before, now);
  expect(found).toHaveLength(1);
  expect(found[0]?.[1]).toContain(why);
});

test('it is kept through other changes, including stricter verification', () => {
  const loose = { tls: { verify: false } };
  const before: Input = {
    url,
    http: { auth: { bearer: 'planted' }, headers: { a: SECRET }, ...loose },
  };
  const headers = { a: kept('http.headers.a') };
  const path = 'https://SHOP.example:443/other?x=1';
  const now: Input = { url: path, interval: '5m', http: { auth, headers, method: 'POST' } };
  expect(faults(before, now)).toEqual([]);
  expect(
    faults(TCP, { ...TCP, tcp: { script: [{ startTls: true }, sendKept, { expect: 'x' }] } }),
  ).toEqual([]);
});

test('it is kept by a step that is moved or renamed', () => {
  const first = { name: 'First', request: { url } };
  expect(faults(JOURNEY, journey(first, stepAt(url, password)))).toEqual([]);
  expect(faults(JOURNEY, journey(stepAt(url, password, 'Log in')))).toEqual([]);
  expect(faults(journey(stepAt(url, SECRET), ELSEWHERE), journey(stepAt(url, password)))).toEqual(
    [],
  );
});

test('a new value may go anywhere, and a missing secret is reported with its pointer', () => {
  const evil = 'https://evil.example/';
  expect(faults(HTTP, { url: evil, http: { auth: { bearer: 'planted' } } })).toEqual([]);
  const names = ['toString', 'http.headers.b'];
  const basic = { username: 'u', password: kept(names[0]!) };
  expect(faults(HTTP, { url, http: { auth: { basic }, headers: { b: kept(names[1]!) } } })).toEqual(
    [
      ['/http/headers/b', 'there is no stored secret http.headers.b'],
      ['/http/auth/basic/password', 'there is no stored secret toString'],
    ],
  );
  expect(faults(HTTP, { url: evil, http: { auth } })[0]?.[0]).toBe('/http/auth/bearer');
});

test('a client secret is bound to its provider and its target, and binds no other secret', () => {
  const tokenUrl = 'https://id.example/tenant/token';
  const clientSecret = kept('http.auth.oauth2.clientSecret');
  const monitor = (oauth2: object, key: object = SECRET, to = url): Input => ({
    url: to,
    http: {
      headers: { 'x-key': key as typeof SECRET },
      auth: { oauth2: { tokenUrl, clientId: 'shop', clientSecret, ...oauth2 } },
    },
  });
  const before = monitor({ clientSecret: SECRET });
  const header = kept('http.headers.x-key');
  const refused = (field: string) => [
    ['/http/auth/oauth2/clientSecret', expect.stringContaining(`${field} changes`)],
  ];
  expect(faults(before, monitor({ scopes: ['read'] }, header))).toEqual([]);
  expect(faults(before, monitor({ tokenUrl: 'https://id.example/other/token' }, header))).toEqual(
    refused('tokenUrl'),
  );
  expect(faults(before, monitor({ tls: { verify: false } }, header))).toEqual(refused('verify'));
  expect(faults(before, monitor({}, SECRET, 'https://other.example/'))).toEqual(refused('/url'));
});

/** Every type that speaks TLS reports a certificate near its end, from which the coordinator raises its warning. */
import { createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import { CHECK_KINDS } from '@trustmonitor/protocol';
import { lineServer, listen, makeCertificate, startTlsTarget } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { missing, openBrowsers, vote } from '../support/browsing.ts';
import { probeAt, using, type Monitored } from '../support/probing.ts';

const identity = makeCertificate({ commonName: 'shop', validFromDays: -88, validForDays: 2 });
const keys = { cert: identity.certificate, key: identity.key };
const [host, tls] = ['127.0.0.1', { verify: false }];

async function serveWeb(scheme = 'https'): Promise<string> {
  const server = createServer(keys, (_request, response) => void response.end('Shop'));
  new WebSocketServer({ server }).on('connection', (socket) => socket.on('error', () => undefined));
  return `${scheme}://${host}:${(await using(listen(server))).port}/`;
}

async function serveMail() {
  const { port } = await using(
    startTlsTarget(
      identity,
      lineServer('220 shop\r\n', () => '250 ok\r\n'),
    ),
  );
  return { host, port };
}

async function serveHealth() {
  const server = createSecureServer(keys, (_request, response) => {
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.from('00000000020801', 'hex'));
  });
  return { host, port: (await using(listen(server))).port };
}

/** Or, for a vendor's page, with a certificate that is not ours to renew. */
const WITHOUT_TLS = [
  'dns',
  'dnssec',
  'heartbeat',
  'composite',
  'icmp',
  'plugin',
  'udp',
  'vendor',
  'snmp',
  'ntp',
];
/** Their real servers have such a certificate: see `test/services`. */
const IN_SCENARIOS = ['postgres', 'mysql', 'redis', 'mongodb', 'mqtt', 'amqp', 'docker'];

const MONITORS: Partial<Record<string, () => Promise<Monitored>>> = {
  http: async () => ({ url: await serveWeb(), http: { tls } }),
  journey: async () => ({ steps: [{ name: 'Open', request: { url: await serveWeb(), tls } }] }),
  browser: async () => ({ url: await serveWeb(), browser: { verifyTls: false } }),
  websocket: async () => ({ url: await serveWeb('wss'), websocket: { tls } }),
  tls: async () => ({ ...(await serveMail()), tls }),
  tcp: async () => ({ ...(await serveMail()), tcp: { implicitTls: true, tls } }),
  smtp: async () => ({ ...(await serveMail()), smtp: { security: 'implicit', tls } }),
  grpc: async () => ({ ...(await serveHealth()), grpc: { tls } }),
};

function voteInBrowser(monitor: Monitored) {
  const browsers = openBrowsers();
  onTestFinished(() => browsers.close());
  return vote(browsers, monitor);
}

for (const { type, input } of CHECK_KINDS.filter((kind) => !IN_SCENARIOS.includes(kind.type))) {
  const isBrowser = type === 'browser';
  test(type, isBrowser ? { tags: 'scenario' } : {}, async ({ skip }) => {
    if (WITHOUT_TLS.includes(type)) {
      expect(JSON.stringify(input)).not.toMatch(/tls"/i);
      return;
    }
    if (isBrowser && missing !== '') skip(missing);
    expect(MONITORS).toHaveProperty(type);
    const monitor = { type, ...(await MONITORS[type]?.()) };
    expect(await (isBrowser ? voteInBrowser : probeAt)(monitor)).toMatchObject({
      failure: null,
      findings: [{ code: 'cert_validity', values: { name: ['shop'] } }],
    });
  });
}

test('a client certificate that ends soon is reported as the client’s', async () => {
  const own = makeCertificate({ commonName: 'monitor', validFromDays: -88, validForDays: 2 });
  const client = { certificate: own.certificate, key: own.key };
  const { findings } = await probeAt({ url: await serveWeb(), http: { tls: { ...tls, client } } });
  expect(findings?.map(({ values }) => [values['name'], values['role']])).toEqual([
    [['shop'], undefined],
    [['monitor'], ['client']],
  ]);
});

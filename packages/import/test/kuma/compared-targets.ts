/** The targets of `compared.json` that need no other program. Uptime Kuma checked these same servers. */
import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import {
  lineServer,
  listen,
  LOOPBACK,
  makeCertificate,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import { startDnsServer, type Reply } from '../../../probes/test/support/dns-server.ts';

const PASSWORD = 'example-only';

/** Picks what a healthy or a faulty target says. */
type Either = <T>(healthy: T, faulty: T) => T;
type Answer = readonly [status: number, body?: unknown, headers?: Record<string, string>];

const BASIC = `Basic ${Buffer.from(`monitor:${PASSWORD}`).toString('base64')}`;
const RUNNING = { Status: 'running', Running: true, Paused: false, Restarting: false };

function answerTo({ url = '', method, headers }: IncomingMessage, either: Either): Answer {
  const behind = (login: string): Answer => [
    headers.authorization === login ? either(200, 500) : 401,
  ];
  const container = (healthy: object, faulty: object): Answer => [
    200,
    { RestartCount: 0, State: { ...RUNNING, ...either(healthy, faulty) } },
  ];
  const answers: Record<string, Answer> = {
    '/health': [either(200, 503)],
    '/teapot': [either(418, 200)],
    '/limited': [either(200, 429)],
    '/moved': [302, '', { location: '/health' }],
    '/orders': [
      method === 'POST' && /json/.test(headers['content-type'] ?? '') ? either(201, 500) : 405,
    ],
    '/basic': behind(BASIC),
    '/bearer': behind(`Bearer ${PASSWORD}`),
    '/token': [200, { access_token: PASSWORD, token_type: 'Bearer', expires_in: 3_600 }],
    '/page': [
      200,
      `<p>${either('All is well', 'Fatal error')}</p>`,
      { 'content-type': 'text/html' },
    ],
    '/status': [
      200,
      {
        status: either('UP', 'DOWN'),
        queue: either(3, 250),
        load: either('0.5', '9.5'),
        'db-state': either('Normal', 'Failed'),
        note: either('fine', null),
        data: [{ status: either('ready', 'failed') }],
        checks: [
          { name: 'cache', ok: false },
          { name: 'db', ok: either(true, false) },
        ],
      },
    ],
    '/api/health/checks/alarms': headers.authorization === BASIC ? [either(200, 503), {}] : [401],
    '/containers/exited/json': container({}, { Status: 'exited', Running: false }),
    '/containers/paused/json': container({}, { Status: 'paused', Paused: true }),
    '/containers/looping/json': container({}, { Status: 'restarting', Restarting: true }),
    '/containers/sick/json': container(
      { Health: { Status: 'healthy' } },
      { Health: { Status: 'unhealthy' } },
    ),
  };
  return answers[url.replace(/\/?(?:\?.*)?$/, '')] ?? [404];
}

function createWeb(either: Either) {
  const listener: RequestListener = (request, response) => {
    const [status, body = '', headers] = answerTo(request, either);
    response.writeHead(status, { 'content-type': 'application/json', ...headers });
    response.end(typeof body === 'string' ? body : JSON.stringify(body, null, 2));
  };
  const web = createServer(listener).on('upgrade', ({ headers }, socket) => {
    const accept = createHash('sha1')
      .update(`${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
      .digest('base64');
    const upgrade = `Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}`;
    socket.write(either(`HTTP/1.1 101 OK\r\n${upgrade}\r\n\r\n`, 'HTTP/1.1 503 No\r\n\r\n'));
    // Answers the client's closing frame with the code 1000.
    socket.once('data', () => socket.end(Buffer.from('880203e8', 'hex')));
  });
  const { certificate: cert, key } = makeCertificate({ commonName: 'shop', names: [LOOPBACK] });
  return { web, secure: createHttpsServer({ cert, key }, listener) };
}

/** grpc.health.v1: 1 is SERVING, and 2 NOT_SERVING. */
const createGrpc = (either: Either) =>
  createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined).resume();
    stream.respond(
      { ':status': 200, 'content-type': 'application/grpc' },
      { waitForTrailers: true },
    );
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.from([0, 0, 0, 0, 2, 8, either(1, 2)]));
  });

function replyTo(name: string, either: Either): Reply {
  const one = (type: string, data: unknown) =>
    ({ answers: [{ name, type, ttl: 0, data }] }) as Reply;
  const replies: Record<string, Reply> = {
    'gone.example': either(one('A', '192.0.2.1'), { rcode: 3 }),
    'shop.example': one('A', either('192.0.2.1', '198.51.100.7')),
    'mail.example': one('MX', { preference: 10, exchange: either('mx.example', 'mx.invalid') }),
    'text.example': one('TXT', either('v=spf1 -all', 'parked')),
  };
  return replies[name] ?? { rcode: 3 };
}

const SMTP_REPLIES: Readonly<Record<string, string>> = {
  QUIT: '221 Bye\r\n',
};

const NTP_EPOCH_S = 2_208_988_800;

/** RFC 5905, figure 8. */
async function startClock(read: () => { stratum: number; aheadMs: number }) {
  const socket = createSocket('udp4').on('message', (request, { port, address }) => {
    const { stratum, aheadMs } = read();
    const reply = Buffer.alloc(48);
    reply.set([(request[0]! & 0x38) | 4, stratum]);
    request.copy(reply, 24, 40, 48);
    const time = (BigInt(Date.now() + aheadMs + NTP_EPOCH_S * 1_000) << 32n) / 1_000n;
    for (const offset of [16, 32, 40]) reply.writeBigUInt64BE(time, offset);
    socket.send(reply, port, address);
  });
  await once(socket.bind(0, LOOPBACK), 'listening');
  return { port: socket.address().port, close: () => once(socket.close(), 'close') };
}

export async function startComparedTargets(isHealthy: () => boolean) {
  const either: Either = (healthy, faulty) => (isHealthy() ? healthy : faulty);
  const { web, secure } = createWeb(either);
  const names = await startDnsServer(({ name }) => replyTo(name.toLowerCase(), either));
  const targets = {
    web: await listen(web),
    secure: await listen(secure),
    grpc: await listen(createGrpc(either)),
    dns: { port: Number(names.address.split(':')[1]), close: () => names.close() },
    smtp: await startRawTarget((socket) => {
      if (!isHealthy()) return void socket.end('421 Service not available\r\n');
      lineServer('220 mail.example\r\n', (line) => SMTP_REPLIES[line] ?? '250 OK\r\n')(socket);
    }),
    stratum: await startClock(() => ({ stratum: either(2, 7), aheadMs: 0 })),
    offset: await startClock(() => ({ stratum: 2, aheadMs: either(0, -600_000) })),
  };
  return {
    ports: Object.fromEntries(Object.entries(targets).map(([name, { port }]) => [name, port])),
    close: () => Promise.all(Object.values(targets).map((target) => target.close())),
  };
}

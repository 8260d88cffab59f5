import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { closedPort, lineServer, listen, startRawTarget } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';
import { createPluginHost, readPlugins } from '../../../src/index.ts';
import { openBrowsers } from '../browsing.ts';
import { HEALTH } from '../grpc-health.ts';
import { using } from '../probing.ts';
import { openServers } from '../real-services.ts';
import { latencyRow, row, type Pair, type Subject } from './row.ts';

const CHECK_HTTP = '/usr/lib/nagios/plugins/check_http';
const PROTO = `syntax = "proto3"; package grpc.health.v1; message Request {} message Response { int32 status = 1; }
service Health { rpc Check(Request) returns (Response); }`;

/** A web server that works, and then fails. `checks/differential.test.ts` holds many more answers against curl. */
async function rowsOfSite(
  pairAt: (url: string, port: number) => Pair,
  comparesLatency = true,
): Promise<void> {
  let isWell = true;
  const server = createServer(({ url }, response) => {
    const status = { indicator: isWell ? 'none' : 'critical', description: 'All' };
    if (url?.endsWith('/v2/summary.json'))
      response.end(
        JSON.stringify({ page: { name: 'Shop' }, status, components: [], incidents: [] }),
      );
    else
      response
        .writeHead(isWell ? 200 : 503, { 'content-type': 'text/html' })
        .end(isWell ? '<h1>Welcome' : '<h1>Sorry');
  });
  new WebSocketServer({ server, verifyClient: () => isWell }).on('connection', (socket) =>
    socket.on('error', () => undefined),
  );
  const { port } = await using(listen(server));
  const pair = (at: number): Pair => pairAt(`http://127.0.0.1:${at}/`, at);
  await row('working', 'up', pair(port));
  if (comparesLatency) await latencyRow(port, pair);
  isWell = false;
  await row('failing', 'down', pair(port));
}

export const APPLICATION_SUBJECTS: readonly Subject[] = [
  {
    name: 'a web server beside curl',
    type: 'http',
    programs: ['curl'],
    rows: () => rowsOfSite((url) => ({ monitor: { url }, client: `curl -f ${url}` })),
  },
  {
    name: 'two requests beside curl',
    type: 'journey',
    programs: ['curl'],
    rows: () =>
      rowsOfSite((url) => ({
        monitor: {
          type: 'journey',
          steps: [
            { name: 'a', request: { url } },
            { name: 'b', request: { url } },
          ],
        },
        client: `curl -f ${url} ${url}`,
      })),
  },
  {
    // The latency of a status page says nothing about its vendor.
    name: 'a status page beside curl',
    type: 'vendor',
    programs: ['curl'],
    rows: () =>
      rowsOfSite(
        (url) => ({
          monitor: { type: 'vendor', url, retries: undefined as never },
          client: `curl -f ${url}api/v2/summary.json | grep none`,
        }),
        false,
      ),
  },
  {
    // The time that a browser computes varies by more than the link's delay.
    name: 'a page beside Chromium',
    type: 'browser',
    programs: ['chromium-headless-shell', 'bwrap'],
    needsNamespaces: true,
    rows() {
      const options = { browsers: openBrowsers() };
      const flags = `--no-sandbox --user-data-dir=${openServers().servers.folder} --host-resolver-rules='MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'`;
      return rowsOfSite(
        (url) => ({
          monitor: { type: 'browser', url, interval: '5m' },
          options,
          client: `chromium-headless-shell ${flags} --dump-dom ${url} | grep Welcome`,
        }),
        false,
      );
    },
  },
  {
    name: 'ws beside websocket-client',
    type: 'websocket',
    programs: ['wsdump'],
    rows: () =>
      rowsOfSite((_, port) => ({
        monitor: { type: 'websocket', url: `ws://127.0.0.1:${port}/` },
        client: `/usr/bin/python3 -c "import websocket; websocket.create_connection('ws://127.0.0.1:${port}/')"`,
      })),
  },
  {
    name: 'check_http beside itself in a shell',
    type: 'plugin',
    programs: [CHECK_HTTP],
    async rows() {
      const web = {
        program: CHECK_HTTP,
        arguments: {
          host: { option: '--IP-address', type: 'host' },
          port: { option: '--port', type: 'integer' },
        },
      };
      const pluginHost = await createPluginHost(readPlugins({ plugins: { web } }), [
        openServers().servers.folder,
      ]);
      await rowsOfSite((_, port) => ({
        monitor: { type: 'plugin', plugin: 'web', arguments: { host: '127.0.0.1', port } },
        options: { pluginHost },
        client: `${CHECK_HTTP} -I 127.0.0.1 -p ${port}`,
      }));
    },
  },
  {
    name: 'grpc-js beside grpcurl',
    type: 'grpc',
    programs: ['grpcurl'],
    async rows() {
      const { servers } = openServers();
      servers.write('health.proto', PROTO);
      const answer = Buffer.from([8, 1]);
      const server = new Server();
      server.addService(HEALTH, {
        check: (_: unknown, reply: (error: null, value: Buffer) => void) => reply(null, answer),
      });
      const port = await promisify(server.bindAsync.bind(server))(
        '127.0.0.1:0',
        ServerCredentials.createInsecure(),
      );
      onTestFinished(() => server.forceShutdown());
      const pair = (at: number): Pair => ({
        monitor: { type: 'grpc', host: `127.0.0.1:${at}`, grpc: { tls: false } },
        client: `grpcurl -plaintext -import-path ${servers.folder} -proto health.proto 127.0.0.1:${at} grpc.health.v1.Health/Check | grep 1`,
      });
      await row('serving', 'up', pair(port));
      await latencyRow(port, pair, [
        -1,
        'The client waits for the server’s settings before it asks.',
      ]);
      answer[1] = 2;
      await row('not serving', 'down', pair(port), { words: /NOT_SERVING/ });
    },
  },
  {
    name: 'a scripted mail server beside smtplib',
    type: 'smtp',
    programs: ['python3'],
    async rows() {
      const start = async (greeting: string) =>
        (await using(startRawTarget(lineServer(`${greeting}\r\n`, () => '250 ok\r\n')))).port;
      const pair = (at: number): Pair => ({
        monitor: { type: 'smtp', host: `127.0.0.1:${at}` },
        client: `python3 -c "import smtplib; smtplib.SMTP('127.0.0.1', ${at}, 'a').ehlo()"`,
      });
      const port = await start('220 ready');
      await row('ready', 'up', pair(port));
      await latencyRow(port, pair);
      await row('busy', 'down', pair(await start('421 busy')), { words: /421/ });
    },
  },
  {
    name: 'an echo server beside nc',
    type: 'udp',
    programs: ['nc.openbsd'],
    async rows() {
      const socket = createSocket('udp4', (data, { port, address }) =>
        socket.send(data, port, address),
      );
      await once(socket.bind(0, '127.0.0.1'), 'listening');
      onTestFinished(() => void socket.close());
      const pair = (at: number): Pair => ({
        monitor: { type: 'udp', host: `127.0.0.1:${at}`, udp: { send: 'a' } },
        client: `echo a | nc.openbsd -u -W 1 -w 1 127.0.0.1 ${at} | grep a`,
      });
      await row('answering', 'up', pair(socket.address().port));
      await latencyRow(socket.address().port, pair);
      await row('closed', 'down', pair(await closedPort()));
    },
  },
];

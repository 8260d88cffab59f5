// Probes sites through a real Squid, and prints each last attempt. It runs in namespaces that have loopback only, so
// no IPv6 address but ::1 has a route. Usage: behind-squid.mjs SQUID SETTINGS MONITORS
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { completeMonitor } from '@trustmonitor/protocol';
import { makeCertificate } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { decode, encode } from 'dns-packet';
import { createGuard, runCheck } from '../../src/index.ts';

const [squid, settings, monitors] = process.argv.slice(2);
const [SITE, CLOSED, NO_ROUTE] = ['127.0.1.1', '127.0.1.2', ['192.0.2.1', '2001:db8::1']];
const ZONE = {
  'fine.test': [SITE, NO_ROUTE[1]],
  'gateway.test': [SITE, NO_ROUTE[1]],
  'closing.test': [SITE, NO_ROUTE[1]],
  'refusing.test': [CLOSED, NO_ROUTE[1]],
  'unrouted.test': NO_ROUTE,
  'only6.test': [NO_ROUTE[1]],
};
const NXDOMAIN = 3;
const REFUSED = 5;

/** `alter` changes the addresses of a name. It returns a number for an error. */
async function serveNames(address, alter = (addresses) => addresses) {
  const socket = createSocket('udp4', (message, peer) => {
    const { id, questions } = decode(message);
    const [{ name, type }] = questions;
    const found = alter(ZONE[name] ?? NXDOMAIN);
    const answers = (Array.isArray(found) ? found : [])
      .filter((data) => type === (data.includes(':') ? 'AAAA' : 'A'))
      .map((data) => ({ name, type, data, ttl: 60 }));
    const flags = Array.isArray(found) ? 0 : found;
    socket.send(
      encode({ type: 'response', id, flags, questions, answers }),
      peer.port,
      peer.address,
    );
  });
  await once(socket.bind(53, address), 'listening');
}
await serveNames('127.0.0.53');
await serveNames('127.0.0.54', () => REFUSED);
await serveNames('127.0.0.55', () => [NO_ROUTE[1]]);
await serveNames('127.0.0.56', () => ZONE['refusing.test']);

let orders = 0;
function answer(request, response) {
  if (request.method === 'POST') orders += 1;
  if (request.headers.host === 'closing.test') request.socket.destroy();
  else response.writeHead(request.headers.host === 'gateway.test' ? 502 : 200).end();
}
const { certificate: cert, key } = makeCertificate({ commonName: 'site', names: ['fine.test'] });
await once(http.createServer(answer).listen(80, SITE), 'listening');
await once(https.createServer({ cert, key }, answer).listen(443, SITE), 'listening');

const config = [
  ...['http_port 127.0.0.1:3128', 'visible_hostname proxy.test', 'pid_filename none'],
  ...['access_log none', 'cache_log /dev/null', 'netdb_filename none', 'pinger_enable off'],
  ...['cache deny all', 'cache_mem 0', 'max_filedescriptors 1024', 'hosts_file none'],
  ...[
    'acl secure port 443',
    'http_access deny CONNECT !secure',
    settings,
    'http_access allow all\n',
  ],
];
writeFileSync('/dev/shm/squid.conf', config.join('\n'));
// As root it would change to a user that the namespace lacks.
const asUser = ['--map-user=1000', '--map-group=1000'];
spawn('unshare', [...asUser, squid, '-N', '-f', '/dev/shm/squid.conf'], { stdio: 'ignore' });
await until('Squid', async () => {
  const socket = connect(3128, '127.0.0.1');
  return once(socket, 'connect').finally(() => socket.destroy());
});

for (const monitor of JSON.parse(monitors)) {
  const proxied = { ...monitor.http, proxy: 'http://127.0.0.1:3128', tls: { verify: false } };
  const { check } = completeMonitor({ name: 'site', retries: 0, ...monitor, http: proxied });
  const [attempt] = await runCheck(check, {
    deadlineAt: performance.now() + 120_000,
    signal: new AbortController().signal,
    guard: createGuard({ allow: ['0.0.0.0/0', '::/0'] }),
    resolver: { servers: ['127.0.0.53'], hostsFile: null },
  });
  console.log(JSON.stringify({ attempt, orders }));
}
// The namespace's other processes end with this one.
process.exit(0);

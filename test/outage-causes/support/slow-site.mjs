// A name server and an HTTPS server for the lab, which answer late in the way that a name asks for:
// `dns.slow.example`, `tls.slow.example` and so on. They do so while the file `slow` exists.
//
//     node slow-site.mjs NAME_SERVER SLOW_CLIENT '{"dns": ["10.128.1.1"], ...}'
import { createSocket } from 'node:dgram';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';

const [nameServer, slowClient, listed] = process.argv.slice(2);
const addresses = JSON.parse(listed);
const delayIf = (isSlow) => sleep(isSlow && existsSync('slow') ? 1_000 : 0);
/** An agent leaves out a time if a tenth of it may be its own delay, so a busy machine times no quick answer. */
const USUAL_MS = 1_000;

const turns = new Map();
const dns = createSocket('udp4').on('message', async (query, { port, address }) => {
  const way = query.toString('latin1', 13, 13 + query[12]).toLowerCase();
  const end = query.indexOf(0, 12) + 5;
  const own = query.readUInt16BE(end - 4) === 1 ? addresses[way] : undefined;
  // One address at a time, as a load balancer in DNS answers each resolver.
  const turn = (turns.get(way + address) ?? 0) + (own === undefined ? 0 : 1);
  turns.set(way + address, turn);
  const octets = own?.[turn % own.length].split('.').map(Number);
  const record = octets === undefined ? [] : [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...octets];
  const header = [query[0], query[1], 0x81, 0x80, 0, 1, 0, Math.sign(record.length), 0, 0, 0, 0];
  await delayIf(way === 'dns');
  dns.send(Buffer.from([...header, ...query.subarray(12, end), ...record]), port, address);
});
dns.bind(53, nameServer);

const pem = readFileSync('slow.pem');
const context = createSecureContext({ cert: pem, key: pem });
const SNICallback = (name, done) =>
  delayIf(name.startsWith('tls.')).then(() => done(null, context));

createServer({ cert: pem, key: pem, SNICallback }, async ({ headers, socket }, response) => {
  const [way] = headers.host.split('.');
  await sleep(USUAL_MS);
  await delayIf(
    way === 'server' ||
      (way === 'address' && socket.localAddress === addresses.address[1]) ||
      (way === 'region' && socket.remoteAddress === slowClient),
  );
  response.write('The first half, ');
  await delayIf(way === 'body');
  response.end('and the second.');
}).listen(443, '0.0.0.0');

// The sites of a fleet: `target.mjs FLEET SERVERS`. A path is `/caller/site`, and requests are counted by caller.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { FLAP_MS, FLEETS, healthOf, makeBody, makeIssuer, SLOW_MS } from '../fleets.mjs';

const ANSWER_MS = 20;
const fleet = FLEETS[process.argv[2]];
const isSecure = fleet.scheme === 'https';
const body = makeBody(fleet);
const { ca, issue } = makeIssuer();
const counts = {};

function answer({ url }, response) {
  if (url === '/counts') return void response.end(JSON.stringify(counts));
  const [, caller, site] = url.split('/');
  counts[caller] = (counts[caller] ?? 0) + 1;
  const health = healthOf(fleet, Number(site));
  const isFlapDown = health === 'flapping' && Date.now() % (2 * FLAP_MS) < FLAP_MS;
  response.statusCode = health === 'down' || isFlapDown ? 503 : 200;
  // A real page differs each time, by a token or a date.
  const [type, content] = isSecure
    ? ['text/html', `<!doctype html><meta name="token" content="${randomUUID()}"><p>${body}`]
    : ['application/json', JSON.stringify({ ok: true, filler: body })];
  response.setHeader('content-type', type);
  setTimeout(() => response.end(content), health === 'slow' ? SLOW_MS : ANSWER_MS);
}

async function listen(server) {
  await once(server.listen({ port: 0, host: '127.0.0.1', backlog: 4_096 }), 'listening');
  return server.address().port;
}

const port = await listen(http.createServer(answer));
const listenSecurely = (_, i) => listen(https.createServer(issue(`site-${i}`), answer));
const ports = isSecure
  ? await Promise.all(Array.from({ length: Number(process.argv[3]) }, listenSecurely))
  : [port];
process.send({ port, ports, ca });
process.on('disconnect', () => process.exit());

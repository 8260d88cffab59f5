// The pages of the real fleet, and a name server. Any other path has a small JSON answer.
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { startNameServer } from '@trustmonitor/testkit/targets';
import { FLEETS, makeBody, makeIssuer } from '../fleets.mjs';
import { headOf, largePage } from '../footprint/pages.mjs';

const [json, text] = [JSON.stringify({ ok: true, filler: 'x'.repeat(200) }), makeBody(FLEETS.real)];
const constant = largePage(headOf());
const HTML = { 'content-type': 'text/html' };
const GZIP = { ...HTML, 'content-encoding': 'gzip' };

function answer({ url }, response) {
  const send = (status, headers, body) =>
    response.writeHead(status, { ...headers, 'content-length': body.length }).end(body);
  if (url.startsWith('/to/')) send(302, { location: url.slice('/to'.length) }, '');
  else if (url === '/small') send(200, HTML, headOf() + text);
  else if (url === '/constant') send(200, GZIP, constant);
  else if (url === '/changing') send(200, GZIP, largePage(headOf()));
  else send(200, { 'content-type': 'application/json' }, json);
}

async function listen(server) {
  await once(server.listen({ port: 0, host: '127.0.0.1', backlog: 4_096 }), 'listening');
  return server.address().port;
}

const { ca, issue } = makeIssuer();
process.send({
  http: await listen(http.createServer(answer)),
  https: await listen(https.createServer(issue('bench'), answer)),
  nameServer: (await startNameServer(() => ['127.0.0.1'])).server,
  ca,
});
process.on('disconnect', () => process.exit());

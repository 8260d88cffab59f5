// The shop's web server, which fails as planned, and the receivers of its alerts.
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { SERVICES, outageAt } from './shop.mjs';

export async function startTargets(shop, clock) {
  let askedAt = 0;
  const answer = (request, response) => {
    const service = SERVICES.find(({ path }) => path === request.url);
    if (service === undefined) return void response.writeHead(404).end();
    const outage = outageAt(shop, service.id, clock.now());
    askedAt = performance.now();
    response.writeHead(outage?.status ?? 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(outage ? { ok: false, error: outage.error } : { ok: true }));
  };
  const sites = SERVICES.map(({ id }) =>
    createHttpsServer({ key: shop.tls.key, cert: shop.tls.cert }, answer).listen(
      shop.ports.services[id],
      '127.0.0.1',
    ),
  );
  await Promise.all(sites.map((site) => once(site, 'listening')));
  const mail = createServer(takeMail);
  // Stands for Slack and PagerDuty.
  const receiver = createHttpServer((request, response) => {
    request.resume();
    response.writeHead(request.url === '/chat' ? 200 : 202).end('ok');
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  await once(mail.listen(shop.ports.mail, '127.0.0.1'), 'listening');
  return {
    receiverUrl: `http://127.0.0.1:${receiver.address().port}`,
    idleMs: () => performance.now() - askedAt,
    close() {
      for (const server of [...sites, receiver]) server.close().closeAllConnections();
      mail.close();
    },
  };
}

/** Accepts every message, and keeps none. */
function takeMail(socket) {
  let isInBody = false;
  socket.write('220 ready\r\n');
  createInterface({ input: socket, crlfDelay: Infinity })
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      if (isInBody && line !== '.') return;
      isInBody = line === 'DATA';
      if (line === 'QUIT') socket.end('221 bye\r\n');
      else socket.write(isInBody ? '354 go on\r\n' : '250 ok\r\n');
    });
}

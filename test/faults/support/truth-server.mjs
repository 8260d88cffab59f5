/** The server of `truth.ts`. It has its own thread, so that a busy test cannot make a healthy target time out. */
import { hash } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';

const { seed, tls, body = 'the truth' } = workerData;
const conditions = new Map();
/** By target, the region whose next request the test awaits; null for any. */
const awaited = new Map();
const requests = new Map();
const hanging = new Set();

function obey({ type, id, condition, region, port }) {
  if (type === 'await') awaited.set(id, region);
  else if (type === 'count') port.postMessage(requests, []);
  else if (type === 'forget') conditions.delete(id);
  else {
    conditions.set(id, condition);
    for (const response of hanging) response.writeHead(200).end();
    hanging.clear();
  }
}

/** A request never overtakes a change that was made before it. */
function catchUp() {
  for (let next = receiveMessageOnPort(parentPort); next; next = receiveMessageOnPort(parentPort)) {
    obey(next.message);
  }
}

/** In [0, 1), by the target and the number of its request. */
const draw = (id) =>
  hash('sha256', `${seed} ${id} ${requests.get(id)}`, 'buffer').readUInt32BE() / 2 ** 32;

const server = (tls ? https : http).createServer({ ...tls }, (request, response) => {
  catchUp();
  const id = new URL(request.url, 'http://localhost').pathname.slice(1);
  const region = /\(region ([a-z0-9-]+)\)/.exec(request.headers['user-agent'] ?? '')?.[1] ?? '';
  requests.set(id, (requests.get(id) ?? 0) + 1);
  if ([null, region].includes(awaited.get(id))) {
    awaited.delete(id);
    parentPort.postMessage(id, []);
  }
  const { is, regions, share = 1, afterMs = 0 } = conditions.get(id) ?? { is: 'up' };
  const isHit = (regions?.includes(region) ?? true) && draw(id) < share;
  const answer = () => response.writeHead(isHit && is === 'failing' ? 503 : 200).end(body);
  if (isHit && is === 'hanging') hanging.add(response);
  else if (afterMs === 0) answer();
  else setTimeout(answer, afterMs);
});

parentPort.on('message', obey);
server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port, []));

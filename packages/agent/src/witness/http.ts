/**
 * The witness API of https://c2sp.org/tlog-witness: `POST /add-checkpoint`. It shares its state
 * with the witness on the bus, so it never cosigns two histories.
 *
 * The endpoint is unauthenticated, so body size, queue length and request time are limited.
 */
import type { IncomingMessage } from 'node:http';
import { decodeUtf8, encodeBase64, parseAddCheckpoint } from '@trustmonitor/evidence';
import { isTrustMonitorError, type WitnessReply } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import {
  readBody,
  serveHttp,
  type HttpAddress,
  type HttpServer,
  type Reply,
} from '../http-server.ts';
import { limitLog } from '../log-limit.ts';
import type { Witness } from './witness.ts';

const PATH = '/add-checkpoint';
/** A proof has at most 63 hashes, and a checkpoint with a hundred cosignatures is 15 kB. */
const MAX_BODY_BYTES = 64 * 1024;
const MAX_CONNECTIONS = 64;
/** Requests are handled serially, each with a disk write. */
const MAX_WAITING = 16;

/** Throws `port.taken`, or `config.invalid` for a non-local address. */
export async function serveWitness(
  witness: Pick<Witness, 'decide'>,
  address: HttpAddress,
  log: Logger,
): Promise<HttpServer> {
  const limited = limitLog(log);
  let waiting = 0;
  async function handle(request: IncomingMessage): Promise<Reply> {
    if (request.url !== PATH) return { status: 404, body: `the only path here is ${PATH}\n` };
    if (request.method !== 'POST') {
      return { status: 405, body: 'POST a checkpoint\n', headers: { allow: 'POST' } };
    }
    const body = await readBody(request, MAX_BODY_BYTES);
    if (body === null) return { status: 413, body: `at most ${MAX_BODY_BYTES} bytes\n` };
    if (waiting >= MAX_WAITING) return { status: 503, body: 'too many concurrent requests\n' };
    waiting += 1;
    try {
      return await addCheckpoint(witness, body);
    } finally {
      waiting -= 1;
    }
  }
  const options = { ...address, setting: 'TM_WITNESS_HTTP_ADDR', maxConnections: MAX_CONNECTIONS };
  const server = await serveHttp(options, (request) =>
    handle(request).catch((error: unknown) => {
      limited('witness-http', { err: error }, 'a request to the witness failed');
      return { status: 500, body: 'the witness failed\n' };
    }),
  );
  log.info({ url: server.url }, 'serving the witness API');
  return server;
}

async function addCheckpoint(witness: Pick<Witness, 'decide'>, body: Buffer): Promise<Reply> {
  let parsed: ReturnType<typeof parseAddCheckpoint>;
  try {
    parsed = parseAddCheckpoint(decodeUtf8(body, 'the request'));
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return { status: 400, body: `${error.message}\n` };
  }
  const { oldSize, proof, note } = parsed;
  const consistency = proof.map((hash) => encodeBase64(hash));
  return toHttp(await witness.decide({ v: 1, note, oldSize, consistency, batches: [] }));
}

function toHttp({ status, line, size, reason }: WitnessReply): Reply {
  if (status === 200 && line !== null) return { status, body: `${line}\n` };
  if (status === 409)
    return { status, body: `${size}\n`, headers: { 'content-type': 'text/x.tlog.size' } };
  return { status, body: `${reason}\n` };
}

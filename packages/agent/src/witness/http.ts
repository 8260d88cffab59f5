/**
 * The witness API of https://c2sp.org/tlog-witness: `POST /add-checkpoint`. It shares its state
 * with the witness on the bus, so it never cosigns two histories.
 *
 * The endpoint is unauthenticated, so body size, queue length and request time are limited.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { decodeUtf8, encodeBase64, parseAddCheckpoint } from '@trustmonitor/evidence';
import { isTrustMonitorError, type WitnessReply } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { closeServer, listenAt, type HttpAddress } from '../listen.ts';
import { limitLog } from '../log-limit.ts';
import type { Witness } from './witness.ts';

export interface WitnessServer {
  readonly url: string;
  close(): Promise<void>;
}

const PATH = '/add-checkpoint';
/** A proof has at most 63 hashes, and a checkpoint with a hundred cosignatures is 15 kB. */
const MAX_BODY_BYTES = 64 * 1024;
const REQUEST_TIMEOUT_MS = 5_000;
const MAX_CONNECTIONS = 64;
/** Requests are handled serially, each with a disk write. */
const MAX_WAITING = 16;

interface Reply {
  readonly status: number;
  readonly body: string;
  readonly type?: string;
}

/** Throws `port.taken`, or `config.invalid` for a non-local address. */
export async function serveWitness(
  witness: Pick<Witness, 'decide'>,
  address: HttpAddress,
  log: Logger,
): Promise<WitnessServer> {
  const limited = limitLog(log);
  let waiting = 0;
  async function handle(request: IncomingMessage): Promise<Reply> {
    if (request.url !== PATH) return { status: 404, body: `the only path here is ${PATH}\n` };
    if (request.method !== 'POST') return { status: 405, body: 'POST a checkpoint\n' };
    const body = await readBody(request);
    if (body === null) return { status: 413, body: `at most ${MAX_BODY_BYTES} bytes\n` };
    if (waiting >= MAX_WAITING) return { status: 503, body: 'too many concurrent requests\n' };
    waiting += 1;
    try {
      return await addCheckpoint(witness, body);
    } finally {
      waiting -= 1;
    }
  }
  const server = createServer((request, response) => {
    handle(request)
      .catch((error: unknown): Reply => {
        limited('witness-http', { err: error }, 'a request to the witness failed');
        return { status: 500, body: 'the witness failed\n' };
      })
      .then((given) => send(response, given))
      .catch(() => response.destroy());
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  server.headersTimeout = REQUEST_TIMEOUT_MS;
  const url = await listenAt(server, address, 'TM_WITNESS_HTTP_ADDR');
  log.info({ url }, 'the witness answers over HTTP');
  return { url, close: () => closeServer(server) };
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
  if (status === 409) return { status, body: `${size}\n`, type: 'text/x.tlog.size' };
  return { status, body: `${reason}\n` };
}

/** Null for a body that is too long. */
async function readBody(request: IncomingMessage): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_BODY_BYTES) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function send(
  response: ServerResponse,
  { status, body, type = 'text/plain; charset=utf-8' }: Reply,
) {
  response.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
    ...(status === 405 ? { allow: 'POST' } : {}),
    // What is left of a body that is too long is not waited for.
    ...(status === 413 ? { connection: 'close' } : {}),
  });
  response.end(body);
}

/**
 * `Idempotency-Key` on POST: a repeated request runs only once.
 *
 *     free -> claimed -> answered (2xx) -> free after a day
 *               |  \
 *               |   refused (4xx, or told to retry): nothing happened, the key is free again
 *               another 5xx, or the process died: the outcome is unknown, so the key stays claimed
 */
import { createHash } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type {
  FastifyInstance,
  FastifyReply,
  FastifyRequest,
  preHandlerAsyncHookHandler,
  onSendAsyncHookHandler,
} from 'fastify';
import {
  claimKey,
  storeResponse,
  releaseKey,
  selectEntry,
  type StoredResponse,
  type IdempotencyKey,
} from './idempotency-table.ts';
import { databaseFor } from './admission.ts';
import type { ApiContext } from './context.ts';
import { isDryRun } from './dry-run.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The idempotency key that this request has claimed, if any. */
    claimed: IdempotencyKey | null;
  }
}

const KEY_PATTERN = /^[\x21-\x7e]{1,200}$/;
const KEPT_HEADERS = ['content-type', 'location', 'etag'];
/** A request that has not finished by then never will. */
const LONGEST_REQUEST_MS = 60_000;
const MAX_KEPT_BYTES = 4 * 1024 * 1024;
/** Used in place of a monitor id when sealing bodies; no monitor can have it. */
const SEALED_UNDER = 'idempotency key';

export function installIdempotency(app: FastifyInstance, shared: ApiContext): void {
  const contextOf = (request: FastifyRequest): ApiContext => ({
    ...shared,
    database: databaseFor(request, shared),
  });
  app.decorateRequest('claimed', null);
  const claim: preHandlerAsyncHookHandler = async (request, reply) => {
    const header = request.headers['idempotency-key'];
    if (header === undefined || request.token === null || isDryRun(request)) return;
    if (typeof header !== 'string' || !KEY_PATTERN.test(header)) {
      throw new TrustMonitorError('input.invalid', 'Idempotency-Key must be 1 to 200 characters');
    }
    const key = { token: request.token.id, key: header };
    const [digest, context] = [digestOf(request), contextOf(request)];
    if (await claimKey(context.database, key, digest)) request.claimed = key;
    else return replay(reply, await responseTo(key, digest, context), key, context);
  };
  const settle: onSendAsyncHookHandler = async (request, reply, payload) => {
    const { claimed } = request;
    if (claimed === null) return payload;
    request.claimed = null;
    const { statusCode } = reply;
    if (statusCode >= 500 && !reply.hasHeader('retry-after')) return payload;
    const context = contextOf(request);
    if (statusCode >= 400) await releaseKey(context.database, claimed);
    else if (payload instanceof Readable) return copying(payload, claimed, reply, context);
    else await keep(claimed, reply, textOf(payload), context);
    return payload;
  };
  // Added per route, so that other methods do not pay for them.
  app.addHook('onRoute', (route) => {
    if (route.method !== 'POST') return;
    route.preHandler = [claim, route.preHandler ?? []].flat();
    route.onSend = [route.onSend ?? [], settle].flat();
  });
}

/** Two requests are the same if their URL, `Accept` header and body are. */
function digestOf({ url, headers, body }: FastifyRequest): string {
  const parts = [url, headers.accept ?? '', JSON.stringify(body ?? null)];
  return createHash('sha256').update(parts.join('\n')).digest('hex');
}

async function responseTo(
  key: IdempotencyKey,
  digest: string,
  { database }: ApiContext,
): Promise<StoredResponse> {
  const kept = await selectEntry(database, key);
  if (kept !== null && kept.request !== digest) {
    throw new TrustMonitorError(
      'idempotency.reused',
      'this Idempotency-Key was sent with another request',
      { hint: 'Use a new key for each request.' },
    );
  }
  if (kept?.response) return kept.response;
  const isLost = kept !== null && kept.ageMs > LONGEST_REQUEST_MS;
  throw new TrustMonitorError(
    'idempotency.busy',
    isLost
      ? 'the first request with this Idempotency-Key never finished: it may have taken effect'
      : 'the first request with this Idempotency-Key is still in progress',
    {
      hint: isLost ? 'Check the current state, then retry with a new key.' : 'Retry in a moment.',
    },
  );
}

function replay(
  reply: FastifyReply,
  { status, headers, sealedBody }: StoredResponse,
  { key }: IdempotencyKey,
  { secretBox }: ApiContext,
): FastifyReply {
  const body = secretBox.open(SEALED_UNDER, key, sealedBody);
  return reply
    .status(status)
    .headers({ ...headers, 'idempotency-replayed': 'true' })
    .serializer((text: string) => text)
    .send(status === 204 ? null : Buffer.from(body));
}

async function keep(
  key: IdempotencyKey,
  reply: FastifyReply,
  body: string,
  { database, secretBox }: ApiContext,
): Promise<void> {
  const headers = Object.fromEntries(
    KEPT_HEADERS.flatMap((name) => {
      const value = reply.getHeader(name);
      return value === undefined ? [] : [[name, String(value)]];
    }),
  );
  const sealedBody = secretBox.seal(SEALED_UNDER, key.key, body);
  await storeResponse(database, key, { status: reply.statusCode, headers, sealedBody });
}

/** Passes a stream through, and stores its content when it ends. */
function copying(
  payload: Readable,
  key: IdempotencyKey,
  reply: FastifyReply,
  context: ApiContext,
): PassThrough {
  const chunks: Buffer[] = [];
  let bytes = 0;
  const copy = new PassThrough();
  payload.on('data', (chunk: Buffer | string) => {
    bytes += chunk.length;
    if (bytes <= MAX_KEPT_BYTES) chunks.push(Buffer.from(chunk));
  });
  payload.on('end', () => {
    if (bytes > MAX_KEPT_BYTES) return;
    keep(key, reply, Buffer.concat(chunks).toString('utf8'), context).catch((error: unknown) =>
      context.log.warn({ err: error }, 'a response could not be stored for its Idempotency-Key'),
    );
  });
  // A client that disconnects cancels the work, as it does without a key.
  copy.on('close', () => payload.destroy());
  return payload.pipe(copy);
}

function textOf(payload: unknown): string {
  if (Buffer.isBuffer(payload)) return payload.toString('utf8');
  return typeof payload === 'string' ? payload : '';
}

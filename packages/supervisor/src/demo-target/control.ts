/** The control endpoint: anyone who knows the secret in the data folder may set the state. */
import { hash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { parseState, type DemoState } from './modes.ts';
import { bodyOf } from './orders.ts';
import { send, type Shop } from './shop.ts';

export interface ControlOptions {
  readonly shop: Shop;
  readonly secret: string;
  /** Persists the state for the next start. */
  readonly remember: (state: DemoState) => Promise<void>;
}

/** `GET /state` and `PUT /state`. */
export function controlServer(options: ControlOptions): Server {
  return createServer((request, response) => {
    answer(request, options).then(
      ([status, body]) => send(response, { status, body }),
      (error: unknown) => send(response, { status: 500, body: { error: String(error) } }),
    );
  });
}

type Answer = readonly [status: number, body: object];

async function answer(request: IncomingMessage, options: ControlOptions): Promise<Answer> {
  const { shop, secret, remember } = options;
  if (!isSame(request.headers.authorization ?? '', `Bearer ${secret}`)) {
    return [403, { error: 'the secret is wrong' }];
  }
  if (request.url !== '/state') return [404, { error: 'there is only /state' }];
  if (request.method === 'GET') return [200, shop.state];
  if (request.method !== 'PUT') return [405, { error: 'use GET or PUT' }];
  const state = parseState(await bodyOf(request));
  if (state === null) return [400, { error: 'the body is not a valid state' }];
  await shop.setState(state);
  await remember(state);
  return [200, shop.state];
}

/** Compares hashes, so that timing leaks neither the secret nor its length. */
function isSame(given: string, expected: string): boolean {
  const digest = (text: string) => hash('sha256', text, 'buffer');
  return timingSafeEqual(digest(given), digest(expected));
}

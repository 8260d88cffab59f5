/**
 * The shop's routes: sign in, fill a cart, order, look at the order, cancel it.
 *
 *     POST   /login      { user, password } -> { access_token }, and a cookie that identifies the cart
 *     PUT    /cart       { item, quantity } -> { items, total }
 *     POST   /orders     -> 201, location: /orders/ID
 *     GET    /orders/ID  -> { id, items, total, status }
 *     DELETE /orders/ID  -> 204
 */
import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

export const DEMO_LOGIN = { user: 'demo', password: 'open-sesame' } as const;

const PRICE = 25;
/** The limit on stored visitors and orders; the oldest are evicted. */
const KEPT = 1_000;
const MAX_BODY_BYTES = 4_096;

export interface Reply {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
}

export class Orders {
  /** By token. */
  readonly #visitors = new Map<string, { readonly cart: string }>();
  /** Quantities by cart cookie. */
  readonly #carts = new Map<string, number>();
  readonly #orders = new Map<string, number>();
  #last = 1_000;

  /** Null for other routes. With `isWrong`, orders are accepted but stored empty. */
  async answer(request: IncomingMessage, isWrong: boolean): Promise<Reply | null> {
    const { method, url = '/' } = request;
    const [, collection = '', id] = /^\/(login|cart|orders)(?:\/(\d+))?$/.exec(url) ?? [];
    if (collection === '') return null;
    if (collection === 'login') return this.#signIn(await contentOf(request));
    const token = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1] ?? '';
    const visitor = this.#visitors.get(token);
    if (visitor === undefined) return { status: 401, body: { error: 'sign in first' } };
    const cart = /(?:^|; )cart=([^;]+)/.exec(request.headers.cookie ?? '')?.[1];
    if (cart !== visitor.cart) return { status: 409, body: { error: 'this is not your cart' } };
    if (collection === 'cart' && method === 'PUT')
      return this.#fill(cart, await contentOf(request));
    if (collection === 'orders' && method === 'POST') return this.#order(cart);
    if (id === undefined) return { status: 404, body: { error: 'there is no such page' } };
    return this.#show(id, method, isWrong);
  }

  #signIn({ user, password }: Fields): Reply {
    if (user !== DEMO_LOGIN.user || password !== DEMO_LOGIN.password) {
      return { status: 401, body: { error: 'wrong user or password' } };
    }
    const [token, cart] = [randomBytes(24).toString('base64url'), randomBytes(12).toString('hex')];
    keep(this.#visitors, token, { cart });
    const headers = { 'set-cookie': `cart=${cart}; Path=/; HttpOnly; SameSite=Lax` };
    return { status: 200, body: { access_token: token }, headers };
  }

  #fill(cart: string, { quantity }: Fields): Reply {
    if (typeof quantity !== 'number' || !Number.isInteger(quantity) || quantity < 1) {
      return { status: 400, body: { error: 'quantity must be a whole number from 1' } };
    }
    keep(this.#carts, cart, quantity);
    return { status: 200, body: { items: quantity, total: quantity * PRICE } };
  }

  #order(cart: string): Reply {
    const items = this.#carts.get(cart);
    if (items === undefined) return { status: 409, body: { error: 'the cart is empty' } };
    this.#carts.delete(cart);
    this.#last += 1;
    keep(this.#orders, String(this.#last), items);
    return { status: 201, headers: { location: `/orders/${this.#last}` } };
  }

  #show(id: string, method: string | undefined, isWrong: boolean): Reply {
    const items = this.#orders.get(id);
    if (items === undefined) return { status: 404, body: { error: 'there is no such order' } };
    if (method === 'DELETE') {
      this.#orders.delete(id);
      return { status: 204 };
    }
    const order = isWrong
      ? { items: 0, total: 0, status: 'lost' }
      : { items, total: items * PRICE, status: 'confirmed' };
    return { status: 200, body: { id: Number(id), ...order } };
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Empty if the body is too large. */
export async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of request as AsyncIterable<Buffer>) {
    text += chunk.toString('utf8');
    if (text.length > MAX_BODY_BYTES) return '';
  }
  return text;
}

async function contentOf(request: IncomingMessage): Promise<Fields> {
  const text = await bodyOf(request);
  try {
    const value = JSON.parse(text) as unknown;
    return typeof value === 'object' && value !== null ? (value as Fields) : {};
  } catch {
    return {};
  }
}

function keep<T>(map: Map<string, T>, key: string, value: T): void {
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > KEPT && oldest !== undefined) map.delete(oldest);
}

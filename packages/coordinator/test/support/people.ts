/** Browsers of invited people, and an authenticator that answers as Web Authentication describes. */
import type { Problem, RoleGrant, UserLink } from '@trustmonitor/protocol';
import { createHash, createHmac, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import { ApiClient, type Answer, type Request } from './api-client.ts';
import type { startSmtp } from './smtp.ts';

export const PASSWORD = 'a long enough password';

/** Keeps its session cookie, and opens the console as `localhost`. */
export class Browser extends ApiClient {
  cookie = '';
  /** The cookie that outlasts the session. It is not sent by itself. */
  device = '';

  constructor(api: ApiClient) {
    super(api.url.replace('127.0.0.1', 'localhost'), null);
  }

  get headers(): Record<string, string> {
    return { 'x-trustmonitor-console': '1', origin: this.url, cookie: this.cookie };
  }

  override async call<T = Problem>(
    method: string,
    path: string,
    request: Request = {},
  ): Promise<Answer<T>> {
    const headers = { ...this.headers, ...request.headers };
    const answer = await super.call<T>(method, path, { ...request, headers });
    for (const set of answer.headers.getSetCookie()) {
      const [pair = ''] = set.split(';');
      if (pair.includes('tm_device_')) this.device = pair;
      else this.cookie = pair;
    }
    return answer;
  }

  post = <T = Problem>(path: string, body?: unknown) => this.call<T>('POST', path, { body });
  status = async (path = '/v1/session') => (await this.call('GET', path)).status;
}

export const secretOf = (text: string): string => /#join=([\w-]{43})/.exec(text)?.[1] ?? '';

export async function invite(by: ApiClient, email: string, ...roles: RoleGrant[]): Promise<string> {
  const made = await by.call<UserLink>('POST', '/v1/users', {
    body: { email, roles, mail: false },
  });
  expect([made.status, made.status === 201 ? '' : made.text]).toEqual([201, '']);
  return secretOf(made.body.url);
}

/** Invites a person, who joins with a passkey: that costs no password hash. */
export async function joined(by: ApiClient, email: string, ...roles: RoleGrant[]) {
  const [browser, key, link] = [
    new Browser(by),
    new Authenticator(),
    await invite(by, email, ...roles),
  ];
  const { body } = await browser.post<{ passkeyOptions: Options }>('/v1/session/link', { link });
  const passkey = key.create(body.passkeyOptions, browser.url);
  const answer = await browser.post('/v1/session/join', { link, passkey, trusted: true });
  expect([answer.status, answer.status === 201 ? '' : answer.text]).toEqual([201, '']);
  return Object.assign(browser, { key });
}

export interface Options {
  readonly challenge: string;
}

const sha256 = (data: string | Buffer): Buffer => createHash('sha256').update(data).digest();
const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const text = (bytes: Buffer): string => bytes.toString('base64url');

/** One ES256 credential without attestation. Like synced passkeys, it keeps no counter. */
export class Authenticator {
  readonly #id = randomBytes(16);
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });

  create({ challenge }: Options, origin: string) {
    const { x = '', y = '' } = this.#keys.publicKey.export({ format: 'jwk' });
    const data = Buffer.concat([
      // Present, verified, with a credential; an empty AAGUID; the length of the id.
      this.#head(origin, 0x45),
      Buffer.alloc(16),
      hex('0010'),
      this.#id,
      // The COSE key (RFC 9053).
      hex('a5010203262001215820'),
      Buffer.from(x, 'base64url'),
      hex('225820'),
      Buffer.from(y, 'base64url'),
    ]);
    // CBOR of { fmt: "none", attStmt: {}, authData }.
    const head = hex('a363666d74646e6f6e656761747453746d74a068617574684461746158');
    return this.#credential({
      clientDataJSON: text(
        Buffer.from(JSON.stringify({ type: 'webauthn.create', challenge, origin })),
      ),
      attestationObject: text(Buffer.concat([head, Buffer.of(data.length), data])),
    });
  }

  get({ challenge }: Options, origin: string, flags = 0x05) {
    const client = Buffer.from(JSON.stringify({ type: 'webauthn.get', challenge, origin }));
    const data = this.#head(origin, flags);
    return this.#credential({
      clientDataJSON: text(client),
      authenticatorData: text(data),
      signature: text(sign('sha256', Buffer.concat([data, sha256(client)]), this.#keys.privateKey)),
    });
  }

  #head(origin: string, flags: number): Buffer {
    return Buffer.concat([sha256(new URL(origin).hostname), Buffer.of(flags), Buffer.alloc(4)]);
  }

  #credential(response: Record<string, string>) {
    const id = text(this.#id);
    return { id, rawId: id, type: 'public-key', response, clientExtensionResults: {} };
  }
}

/** The link in the `count`th mail to an address. */
export async function mailedLink(
  smtp: Awaited<ReturnType<typeof startSmtp>>,
  to: string,
  count = 1,
): Promise<string> {
  const mail = await until(
    'the mail',
    () => smtp.mails.filter((one) => one.to[0] === to)[count - 1],
  );
  return secretOf(mail.text.replace(/=\r\n/g, '').replaceAll('=3D', '='));
}

/** RFC 6238, independent of the server's library. */
export function codeOf(secret: string, step: number): string {
  const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
  const bits = secret.replace(/./g, (one) => digits.indexOf(one).toString(2).padStart(5, '0'));
  const key = Buffer.from(BigInt(`0b${bits}`).toString(16).padStart(40, '0'), 'hex');
  const counter = Buffer.alloc(8);
  counter.writeBigUInt64BE(BigInt(step));
  const mac = createHmac('sha1', key).update(counter).digest();
  return String((mac.readUInt32BE(mac[19]! & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

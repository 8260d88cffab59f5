/**
 * The agent's short-lived broker credential. After half its lifetime, a keepalive reply carries a
 * new one; if none arrives before it is about to expire, it is renewed through the coordinator's
 * API. A broker with a static user list needs no credential.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readCredential, signWithNkey, type CredentialClaims } from '@trustmonitor/bus';
import { encodeBase64, encodeUtf8 } from '@trustmonitor/evidence';
import {
  CredentialResource,
  credentialRequestText,
  formatTimestamp,
  parserOf,
  type Beat,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AgentConfig } from '../config.ts';
import { parseDataFile, writeDataFile } from '../data-directory.ts';
import type { AgentKeys } from '../identity.ts';
import { post, urlAt } from './api.ts';

/** With less time left than this, the credential is renewed through the API. */
const RENEW_BEFORE_MS = 5 * 60_000;
const CHECK_INTERVAL_MS = 30_000;
/** Credentials last an hour. One that ends this much later was issued by a clock that was ahead. */
const SHORTER_BY_MS = 3_600_000;

const responseParser = parserOf(CredentialResource, 'message.malformed');
const fileIn = (dataDirectory: string): string => join(dataDirectory, 'keys', 'broker.jwt');

/** Durable when it resolves. Throws `data.unwritable`, or `key.invalid` for a malformed credential. */
export async function writeCredential(dataDirectory: string, text: string): Promise<void> {
  readCredential(text);
  await writeDataFile(fileIn(dataDirectory), text);
}

export interface CredentialOptions extends Pick<
  AgentConfig,
  'dataDirectory' | 'network' | 'agent' | 'apiUrl'
> {
  /** The authorities trusted for the API, as PEM, if not the defaults. */
  readonly ca?: string | undefined;
  readonly keys: Pick<AgentKeys, 'identity' | 'nkeySeed'>;
  /** The time that the agent signs. */
  readonly now: () => number;
  readonly log: Logger;
}

/** Claims are cached: reading them verifies a signature, which costs more than a whole keepalive. */
interface Stored extends CredentialClaims {
  readonly text: string;
}

export class Credential {
  readonly #options: CredentialOptions;
  #stored: Stored | null;
  #timer: NodeJS.Timeout | undefined;
  #answeredAt = performance.now();
  #onRenewed: () => void = () => undefined;

  private constructor(options: CredentialOptions, stored: Stored | null) {
    this.#options = options;
    this.#stored = stored;
  }

  /** Loads the stored credential, and tries to renew it if it is about to expire. */
  static async open(options: CredentialOptions): Promise<Credential> {
    const credential = new Credential(options, await read(fileIn(options.dataDirectory)));
    await credential.#renewIfExpiring();
    return credential;
  }

  /** Null if the broker has a static user list. */
  get text(): string | null {
    return this.#stored?.text ?? null;
  }

  /** As reported in keepalives. */
  get claims(): Beat['credential'] {
    if (this.#stored === null) return undefined;
    const { nkey, expiresAtMs } = this.#stored;
    return expiresAtMs === null ? undefined : { nkey, expiresAt: formatTimestamp(expiresAtMs) };
  }

  /** Starts watching the expiry. `onRenewed` is called after each renewal. */
  start(onRenewed: () => void): void {
    this.#onRenewed = onRenewed;
    this.#timer = setInterval(() => void this.#renewIfExpiring(), CHECK_INTERVAL_MS);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** The broker accepts the credential: a keepalive came through. */
  noteAnswered(): void {
    this.#answeredAt = performance.now();
  }

  /** Stores a renewed credential. Ignores one that is for another key, or is an earlier renewal. */
  async take(text: string): Promise<void> {
    const { dataDirectory, keys, log } = this.#options;
    try {
      const { nkey, expiresAtMs } = readCredential(text);
      const isOurs = nkey === keys.identity.nkeyPublic;
      const laterMs = (expiresAtMs ?? Infinity) - this.#expiresAtMs;
      const isNew = laterMs > 0 || (Number.isFinite(laterMs) && laterMs < -SHORTER_BY_MS);
      if (!isOurs || !isNew) return;
      await writeCredential(dataDirectory, text);
      this.#stored = { text, nkey, expiresAtMs };
      log.info({ expiresAt: this.claims?.expiresAt }, 'the broker’s credential is renewed');
      this.#onRenewed();
    } catch (error) {
      log.error({ err: error }, 'cannot store the renewed credential');
    }
  }

  get #expiresAtMs(): number {
    return this.#stored === null ? 0 : (this.#stored.expiresAtMs ?? Infinity);
  }

  async #renewIfExpiring(): Promise<void> {
    const { apiUrl, now, log } = this.#options;
    if (this.#stored === null || apiUrl === null) return;
    // The broker judges by its own clock, so silence may mean that the credential has expired there.
    const isUnanswered = performance.now() - this.#answeredAt > CHECK_INTERVAL_MS / 2;
    const leftMs = this.#expiresAtMs - now();
    if (leftMs === Infinity || (leftMs > RENEW_BEFORE_MS && !isUnanswered)) return;
    try {
      await this.take(await requestCredential({ ...this.#options, apiUrl }));
    } catch (error) {
      log.warn({ err: error }, 'the broker’s credential cannot be renewed yet');
    }
  }
}

/** Throws `auth.refused` if the server does not know these keys, or `api.unreachable`. */
export async function requestCredential(
  options: Omit<CredentialOptions, 'dataDirectory' | 'log'> & { readonly apiUrl: string },
): Promise<string> {
  const { apiUrl, ca, network, agent, keys, now } = options;
  const at = formatTimestamp(now());
  const signed = signWithNkey(keys.nkeySeed, encodeUtf8(credentialRequestText(network, agent, at)));
  const request = { nkey: keys.identity.nkeyPublic, at, signature: encodeBase64(signed) };
  const url = urlAt(apiUrl, `/v1/agents/${agent}/credential`);
  return (await post(url, request, responseParser, ca)).credential;
}

export const hasCredential = (dataDirectory: string): boolean => existsSync(fileIn(dataDirectory));

function read(file: string): Promise<Stored | null> {
  return parseDataFile(file, (text) => ({ text: text.trim(), ...readCredential(text.trim()) }), {
    code: 'key.invalid',
    message: `${file} holds no credential for the broker`,
    hint: 'Remove it where the broker has a list of users, or join again.',
  });
}

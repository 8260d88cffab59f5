/**
 * The agent's short-lived broker credential. After half its lifetime, a keepalive reply carries a
 * new one; if none arrives before it is about to expire, it is renewed through the coordinator's
 * API. A renewal counts even if it cannot be stored. A broker with a static user list needs no credential.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readCredential, signWithNkey, type CredentialClaims } from '@trustmonitor/bus';
import { encodeBase64, encodeUtf8 } from '@trustmonitor/evidence';
import {
  CredentialResource,
  credentialRequestText,
  formatTimestamp,
  isTrustMonitorError,
  parserOf,
  type Keepalive,
} from '@trustmonitor/protocol';
import { clocksAgree } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import type { AgentConfig } from '../config.ts';
import { parseDataFile, writeDataFile } from '../data-directory.ts';
import type { AgentKeys } from '../identity.ts';
import { post, urlAt } from './api.ts';

/** With less time left than this, the credential is renewed through the API. */
const RENEW_BEFORE_MS = 5 * 60_000;
const CHECK_INTERVAL_MS = 30_000;
/** While the broker refuses the credential and the API does not answer. */
const ASK_AGAIN_MS = 5_000;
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
  readonly onRefused?: (() => void) | undefined;
  readonly log: Logger;
}

/** Claims are cached: reading them verifies a signature, which costs more than a whole keepalive. */
interface Stored extends CredentialClaims {
  readonly text: string;
}

export class Credential {
  readonly #options: CredentialOptions;
  /** Called after each renewal. */
  onRenewed: () => void = () => undefined;
  #stored: Stored | null;
  #isSaved = true;
  #timer: NodeJS.Timeout | undefined;
  #answeredAt = performance.now();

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
  get claims(): Keepalive['credential'] {
    if (this.#stored === null) return undefined;
    const { nkey, expiresAtMs } = this.#stored;
    return expiresAtMs === null ? undefined : { nkey, expiresAt: formatTimestamp(expiresAtMs) };
  }

  /** Starts watching the expiry. Call it before connecting: the broker may stay away for hours. */
  start(): void {
    const check = () => this.#renewIfExpiring().then(() => this.#save());
    this.#timer = setInterval(() => void check(), CHECK_INTERVAL_MS);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** The broker accepts the credential: a keepalive came through. */
  noteAnswered(): void {
    this.#answeredAt = performance.now();
  }

  /** Uses a renewed credential. Ignores one that is for another key, or is an earlier renewal. */
  async take(text: string): Promise<void> {
    const { keys, log } = this.#options;
    try {
      const { nkey, expiresAtMs } = readCredential(text);
      const isOurs = nkey === keys.identity.nkeyPublic;
      const laterMs = (expiresAtMs ?? Infinity) - this.#expiresAtMs;
      const isNew = laterMs > 0 || (Number.isFinite(laterMs) && laterMs < -SHORTER_BY_MS);
      if (!isOurs || !isNew) return;
      this.#stored = { text, nkey, expiresAtMs };
    } catch (error) {
      log.error({ err: error }, 'the renewed credential is malformed');
      return;
    }
    this.#isSaved = false;
    const error = await this.#save();
    if (error !== null) log.warn({ err: error }, 'cannot store the renewed credential; retrying');
    log.info({ expiresAt: this.claims?.expiresAt }, 'the broker’s credential is renewed');
    this.onRenewed();
  }

  /**
   * For when the broker refuses the credential: asks the API until it answers. False if there is nobody to ask, or if
   * the server refuses this agent too.
   */
  async replace(): Promise<boolean> {
    const { apiUrl, log } = this.#options;
    if (this.#stored === null || apiUrl === null) return false;
    for (let isFirst = true; ; isFirst = false) {
      try {
        await this.#renew(apiUrl);
        return true;
      } catch (error) {
        if (isTrustMonitorError(error, 'auth.refused')) return false;
        if (isFirst)
          log.warn({ err: error }, 'the broker refuses the credential; waiting for the API');
      }
      await sleep(ASK_AGAIN_MS);
    }
  }

  /** Returns why the file is not up to date, or null. */
  async #save(): Promise<unknown> {
    if (this.#isSaved || this.#stored === null) return null;
    this.#isSaved = true;
    try {
      await writeDataFile(fileIn(this.#options.dataDirectory), this.#stored.text);
      return null;
    } catch (error) {
      this.#isSaved = false;
      return error;
    }
  }

  async #renew(apiUrl: string): Promise<void> {
    const request = { ...this.#options, apiUrl };
    const text = await requestCredential(request).catch((error: unknown) => {
      // After a suspension, only the system clock may have moved on. Only a keepalive can correct the other.
      const mayBeClock = isTrustMonitorError(error, 'auth.refused');
      if (!mayBeClock || clocksAgree(request.now(), Date.now())) throw error;
      return requestCredential({ ...request, now: Date.now });
    });
    await this.take(text);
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
      await this.#renew(apiUrl);
    } catch (error) {
      log.warn({ err: error }, 'the broker’s credential cannot be renewed yet');
      if (isTrustMonitorError(error, 'auth.refused')) this.#options.onRefused?.();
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

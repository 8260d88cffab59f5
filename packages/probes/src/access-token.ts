/**
 * Access tokens of OAuth 2 client credentials (RFC 6749 section 4.4).
 *
 * A token is kept in memory until shortly before it expires, and is shared by all checks with the same credentials.
 * The request for it is an attempt of its own, so nothing of the provider is recorded as the target's.
 */
import { hash } from 'node:crypto';
import {
  type Failure,
  type FailureClass,
  type HttpCheck,
  INPUT_LIMITS,
  type OAuth2,
} from '@trustmonitor/protocol';
import { attempt } from './attempt.ts';
import { ProbeFailure, toFailure } from './failure.ts';
import type { Run } from './run.ts';
import { spellingsOf } from './secrets.ts';
import { reveal } from './reveal.ts';

/** For a provider that names no lifetime. The target's 401 ends it sooner. */
const DEFAULT_LIFETIME_MS = 3_600_000;
/** A token is renewed this long before it expires, or in the last tenth of a short lifetime. */
const RENEW_BEFORE_MS = 60_000;
const MAX_KEPT = 10_000;
const MAX_RESPONSE_BYTES = INPUT_LIMITS['token-response-bytes'].value;
/** The token request outlasts the check, whose deadline decides whether a timeout counts. */
const OUTLAST_MS = 1_000;

type Send = (run: Run, check: HttpCheck) => Promise<unknown>;
type Style = 'basic' | 'body';

interface Token {
  readonly value: string;
  /** By `performance.now()`. */
  readonly renewAt: number;
  readonly style: Style;
}

const kept = new Map<string, Token>();

export class AccessToken {
  private readonly run: Run;
  private readonly check: HttpCheck;
  private readonly client: OAuth2;
  private readonly send: Send;
  private readonly key: string;

  constructor(run: Run, check: HttpCheck, client: OAuth2, send: Send) {
    this.run = run;
    this.check = check;
    this.client = client;
    this.send = send;
    const identity = JSON.stringify([client, check.http.proxy], (name, value: unknown) =>
      name === 'secretRef' ? reveal({ secretRef: String(value) }, run.secrets) : value,
    );
    this.key = hash('sha256', identity, 'base64');
  }

  /** Gives the run a kept token. False if there is none that is still valid. */
  reuse(): boolean {
    const token = kept.get(this.key);
    if (token === undefined || token.renewAt <= performance.now()) return false;
    this.use(token);
    return true;
  }

  /** Makes the next check ask for a new token. */
  forget(): void {
    kept.delete(this.key);
  }

  /** Gives the run a new token. Throws a `ProbeFailure` that names the provider. */
  async renew(): Promise<void> {
    const { run, key } = this;
    const styles = this.stylesToTry();
    kept.delete(key);
    const startedAt = performance.now();
    const found = await run
      .step<Token | Failure>('exchange', (done, fail) => void this.askEach(styles).then(done, fail))
      .catch(toFailure);
    if ('class' in found) throw this.named(found);
    run.exclude(startedAt);
    if (kept.size >= MAX_KEPT) kept.delete(kept.keys().next().value ?? '');
    kept.set(key, found);
    this.use(found);
  }

  private use({ value }: Token): void {
    this.run.accessToken = value;
    this.run.sensitive.push(...spellingsOf(value));
  }

  /** Providers must take the header (section 2.3.1), but many clients are registered for the body only. */
  private stylesToTry(): readonly [Style, Style?] {
    const { clientAuth } = this.client;
    if (clientAuth !== 'auto') return [clientAuth];
    return kept.get(this.key)?.style === 'body' ? ['body', 'basic'] : ['basic', 'body'];
  }

  private async askEach([first, second]: readonly [Style, Style?]): Promise<Token | Failure> {
    const found = await this.ask(first);
    const isRefused = 'class' in found && found.class === 'client_error';
    if (!isRefused || second === undefined) return found;
    const other = await this.ask(second);
    // One of two refusals is about the style; the other one says what is really wrong.
    const saysLess = 'class' in other && other.detail.includes('invalid_client');
    return saysLess ? found : other;
  }

  private async ask(style: Style): Promise<Token | Failure> {
    const { guard, resolver, userAgent } = this.run.context;
    const deadlineAt = this.run.context.deadlineAt + OUTLAST_MS;
    const { check, secrets } = this.tokenRequest(style, Math.floor(deadlineAt - performance.now()));
    const stop = new AbortController();
    this.run.onClose(() => stop.abort());
    const context = { guard, secrets, deadlineAt, signal: stop.signal };
    const askedAt = performance.now();
    let issued: Issued = { value: '', lifetimeMs: 0 };
    const { failure } = await attempt(
      check,
      { ...context, ...(resolver && { resolver }), ...(userAgent !== undefined && { userAgent }) },
      async (run) => {
        await this.send(run, check);
        issued = issuedIn(run);
      },
    );
    const { value, lifetimeMs } = issued;
    const renewAt = askedAt + lifetimeMs - Math.min(RENEW_BEFORE_MS, lifetimeMs / 10);
    return failure ?? { value, renewAt, style };
  }

  private tokenRequest(style: Style, timeoutMs: number) {
    const { tokenUrl, clientId, clientSecret, scopes, parameters, tls } = this.client;
    const { secrets } = this.run;
    const secret = reveal(clientSecret, secrets);
    const form = new URLSearchParams({ grant_type: 'client_credentials' });
    if (scopes.length > 0) form.set('scope', scopes.join(' '));
    for (const [name, value] of Object.entries(parameters)) form.set(name, reveal(value, secrets));
    if (style === 'body') {
      form.set('client_id', clientId);
      form.set('client_secret', secret);
    }
    const { proxy } = this.check.http;
    const password = { secretRef: 'token.password' };
    const check: HttpCheck = {
      ...this.check,
      url: tokenUrl,
      timeoutMs,
      assertions: [],
      http: {
        method: 'POST',
        headers: {
          accept: 'application/json',
          'content-type': 'application/x-www-form-urlencoded',
        },
        body: form.toString(),
        auth: style === 'basic' ? { scheme: 'basic', username: encoded(clientId), password } : null,
        version: 'auto',
        followRedirects: false,
        maxRedirects: 0,
        maxBodyBytes: MAX_RESPONSE_BYTES,
        ipFamily: 'any',
        tls,
        traceparent: false,
        // Keeps the body whatever its type. This attempt is never reported.
        captureBody: 'excerpt',
        ...(proxy && { proxy }),
      },
    };
    return { check, secrets: { ...secrets, [password.secretRef]: encoded(secret) } };
  }

  /** What is the agent's fault keeps its class, and abstains. */
  private named({ class: name, attribution, detail }: Failure): ProbeFailure {
    const words = `the identity provider ${new URL(this.client.tokenUrl).host} gave no token: ${detail}`;
    if (attribution === 'self' || attribution === 'network') {
      return new ProbeFailure(name as FailureClass, words, attribution);
    }
    const isRefused = name === 'client_error';
    return new ProbeFailure(isRefused ? 'oauth_refused' : 'oauth_unavailable', words);
  }
}

/** The id and the secret are form-encoded before they go into the header (section 2.3.1). */
const encoded = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1);

interface Issued {
  readonly value: string;
  readonly lifetimeMs: number;
}

/** Sections 5.1 and 5.2. Only the error's code is quoted, because results are published. */
function issuedIn({ answer: { status }, document }: Run): Issued {
  const fields = Object(document.json?.value) as Record<string, unknown>;
  const { access_token: value, expires_in: seconds, error } = fields;
  const code = typeof error === 'string' && /^[\w.-]{1,60}$/.test(error) ? ` (${error})` : '';
  const isSuccess = status !== null && status >= 200 && status < 300;
  if (isSuccess && typeof value === 'string' && /^[\x20-\x7e]+$/.test(value)) {
    // Microsoft Entra's first endpoint sends the number as text.
    const lifetimeMs = Number(seconds) * 1_000;
    return { value, lifetimeMs: lifetimeMs > 0 ? lifetimeMs : DEFAULT_LIFETIME_MS };
  }
  const isRefused = isSuccess ? code !== '' : [400, 401, 403].includes(status ?? 0);
  const lacks = isSuccess && code === '' ? ' without an access_token' : '';
  const detail = `HTTP ${status}${code}${lacks}`;
  throw new ProbeFailure(isRefused ? 'client_error' : 'status_unexpected', detail);
}

/**
 * The client of the identity provider: authorization code with PKCE, state and nonce (OpenID Connect
 * Core 3.1, RFC 7636, RFC 9700). Its library is loaded at the first sign-in.
 */
import { OutboundError } from '@trustmonitor/outbound';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type * as openid from 'openid-client';
import type { Logger } from 'pino';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { mergeClaims, type Claims } from './admission.ts';
import { CLIENT_AUTHS, isPlain, type ClientAuth, type OidcSettings } from './settings.ts';
import { outside } from '../../../platform/runtime/outside.ts';

type Library = typeof openid;

/** A user is waiting for the response. */
const TIMEOUT_SECONDS = 5;
/** How long the discovery document is cached, and how soon a failure is retried. */
const DISCOVERY_TTL_MS = 3_600_000;
const RETRY_AFTER_MS = 5_000;
const CLOCK_TOLERANCE_SECONDS = 30;

/** The authorization URL, and the values needed to verify the callback. */
export interface AuthorizationRequest {
  readonly url: URL;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

/** A user, as the provider identifies them. */
export interface Person {
  readonly issuer: string;
  readonly subject: string;
  readonly claims: Claims;
  /** One that outlasts their session at the provider. */
  readonly refreshToken?: string | undefined;
}

export type Refreshed =
  | { readonly kind: 'renewed'; readonly refreshToken: string }
  | { readonly kind: 'expired' | 'refused' };

const OFFLINE = 'offline_access';
/** Ends the state of a request to which that scope was added. */
const OFFLINE_MARK = '.offline';
/** Google has a parameter in place of the scope. Neither it nor Entra ID lists the scope in its answer. */
const GOOGLE = 'accounts.google.com';
const ENTRA = 'login.microsoftonline.com';
/** Okta's "invalid or expired" and Google's "expired or revoked" are also said of a disabled person. */
const EXPIRED = /(?<!or )expired(?! or)|multi-factor/i;

/** Whether the provider has refused the added scope to this client, so that the sign-in can begin again without it. */
export const refusesOffline = (query: string, state: string): boolean =>
  state.endsWith(OFFLINE_MARK) && new URLSearchParams(query).get('error') === 'invalid_scope';

interface Discovery {
  readonly library: Library;
  readonly configuration: openid.Configuration;
}

export interface ProviderDeps {
  /** The callback URL. It is never derived from a request. */
  readonly redirectUri: string;
  readonly clock: Clock;
  readonly log: Logger;
}

export class OidcProvider {
  readonly #settings: OidcSettings;
  readonly #deps: ProviderDeps;
  #discovery: Promise<Discovery> | null = null;
  #staleAt = 0;
  /** The client authentication method: the default, until the provider rejects it. */
  #clientAuth: ClientAuth;

  constructor(settings: OidcSettings, deps: ProviderDeps) {
    this.#settings = settings;
    this.#clientAuth = settings.clientAuth ?? CLIENT_AUTHS[0];
    this.#deps = deps;
  }

  /** Whether discovery succeeds and matches the settings. */
  async isReachable(): Promise<boolean> {
    return this.#discover().then(
      () => true,
      () => false,
    );
  }

  /** Throws `oidc.unavailable`. */
  async begin(asksOffline = true): Promise<AuthorizationRequest> {
    const { library, configuration } = await this.#discover();
    const { scope, issuer } = this.#settings;
    const addsOffline =
      asksOffline &&
      !scope.split(' ').includes(OFFLINE) &&
      configuration.serverMetadata().scopes_supported?.includes(OFFLINE) === true;
    const state = library.randomState() + (addsOffline ? OFFLINE_MARK : '');
    const nonce = library.randomNonce();
    const verifier = library.randomPKCECodeVerifier();
    const url = library.buildAuthorizationUrl(configuration, {
      redirect_uri: this.#deps.redirectUri,
      scope: addsOffline ? `${scope} ${OFFLINE}` : scope,
      ...(new URL(issuer).host === GOOGLE && { access_type: 'offline' }),
      state,
      nonce,
      code_challenge: await library.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    return { url, state, nonce, verifier };
  }

  /**
   * Completes a sign-in from the callback's `query`. Throws `oidc.unavailable`, or `oidc.refused` if
   * the response does not match the request.
   */
  async finish(query: string, begun: Omit<AuthorizationRequest, 'url'>): Promise<Person> {
    const { library, configuration } = await this.#discover();
    try {
      const answer = new URL(`${this.#deps.redirectUri}?${query}`);
      const redeem = () =>
        library.authorizationCodeGrant(configuration, answer, {
          expectedState: begun.state,
          expectedNonce: begun.nonce,
          pkceCodeVerifier: begun.verifier,
          idTokenExpected: true,
        });
      const tokens = await this.#asClient(library, redeem);
      const claims = tokens.claims();
      if (claims === undefined) throw new TypeError('the answer has no ID token');
      // Many providers keep ID tokens short, and serve the other claims as UserInfo.
      const extraClaims =
        configuration.serverMetadata().userinfo_endpoint === undefined
          ? {}
          : await library.fetchUserInfo(configuration, tokens.access_token, claims.sub);
      const isOffline =
        [GOOGLE, ENTRA].includes(new URL(this.#settings.issuer).host) ||
        tokens.scope?.split(' ').includes(OFFLINE) !== false;
      return {
        issuer: claims.iss,
        subject: claims.sub,
        claims: mergeClaims(claims, extraClaims),
        refreshToken: isOffline ? tokens.refresh_token : undefined,
      };
    } catch (error) {
      throw this.#problemOf(error, library);
    }
  }

  /** Throws `oidc.unavailable` unless the provider has judged the token (RFC 6749 section 6). */
  async refresh(refreshToken: string): Promise<Refreshed> {
    const { library, configuration } = await this.#discover();
    try {
      const tokens = await this.#asClient(library, () =>
        library.refreshTokenGrant(configuration, refreshToken),
      );
      return { kind: 'renewed', refreshToken: tokens.refresh_token ?? refreshToken };
    } catch (error) {
      if (error instanceof library.ResponseBodyError && error.error === 'invalid_grant')
        return { kind: EXPIRED.test(error.error_description ?? '') ? 'expired' : 'refused' };
      const { issuer, name } = this.#settings;
      this.#deps.log.warn({ issuer, ...reasonOf(error) }, 'the identity provider does not answer');
      // Without its cause, which may hold the provider's response.
      throw unavailable(name, undefined);
    }
  }

  #asClient<T>(library: Library, request: () => Promise<T>): Promise<T> {
    const tried = this.#clientAuth;
    return request().catch((error: unknown) => {
      if (!this.#mayTryOther() || !isClientRefused(error, library)) throw error;
      this.#clientAuth = CLIENT_AUTHS.find((way) => way !== tried) ?? tried;
      return request();
    });
  }

  /**
   * Whether to retry with the other authentication method. The provider authenticates the client
   * before it redeems the code (RFC 6749 section 4.1.3), so the code can be sent again.
   */
  #mayTryOther(): boolean {
    const { clientAuth, clientSecret } = this.#settings;
    return clientAuth === null && clientSecret !== null;
  }

  /** Concurrent callers share one request. */
  #discover(): Promise<Discovery> {
    const { clock } = this.#deps;
    if (this.#discovery !== null && clock() < this.#staleAt) return this.#discovery;
    const pending = this.#fetchDiscovery();
    this.#discovery = pending;
    this.#staleAt = clock() + DISCOVERY_TTL_MS;
    pending.catch(() => (this.#staleAt = clock() + RETRY_AFTER_MS));
    return pending;
  }

  async #fetchDiscovery(): Promise<Discovery> {
    const { issuer, clientId, clientSecret } = this.#settings;
    const library = await import('openid-client');
    const url = new URL(issuer);
    try {
      const configuration = await library.discovery(
        url,
        clientId,
        { [library.clockTolerance]: CLOCK_TOLERANCE_SECONDS },
        this.#authentication(library, clientSecret),
        {
          timeout: TIMEOUT_SECONDS,
          [library.customFetch]: outside.setting.fetch,
          // Verify the ID token's signature even over TLS.
          execute: [
            library.enableNonRepudiationChecks,
            // Marked deprecated only as a warning. It is used for loopback addresses alone.
            // eslint-disable-next-line @typescript-eslint/no-deprecated
            ...(isPlain(url) ? [library.allowInsecureRequests] : []),
          ],
        },
      );
      return { library, configuration };
    } catch (error) {
      this.#deps.log.warn({ issuer, ...reasonOf(error) }, 'the identity provider does not answer');
      throw unavailable(this.#settings.name, error);
    }
  }

  #authentication(library: Library, secret: string | null): openid.ClientAuth {
    if (secret === null) return library.None();
    const ways = {
      client_secret_basic: library.ClientSecretBasic(secret),
      client_secret_post: library.ClientSecretPost(secret),
    };
    return (...request) => ways[this.#clientAuth](...request);
  }

  #problemOf(error: unknown, library: Library): TrustMonitorError {
    const { issuer, name } = this.#settings;
    const reason = reasonOf(error);
    this.#deps.log.warn({ issuer, ...reason }, 'a sign-in with the identity provider failed');
    if (isProviderError(error, library)) return unavailable(name, error);
    return new TrustMonitorError('oidc.refused', `${name} did not confirm your identity`, {
      hint: 'Try again. If it keeps failing, see the coordinator log for the reason.',
      cause: error,
    });
  }
}

function unavailable(name: string, cause: unknown): TrustMonitorError {
  return new TrustMonitorError('oidc.unavailable', `${name} cannot be used to sign in now`, {
    hint: 'Sign in with a token. The operator of this server finds the reason in its log.',
    cause,
  });
}

/** The provider is down, broken or misconfigured: nothing that the user can fix. */
function isProviderError(error: unknown, library: Library): boolean {
  if (isClientRefused(error, library)) return true;
  if (error instanceof library.ResponseBodyError) {
    return error.status >= 500 || error.error === 'unauthorized_client';
  }
  // The library wraps the errors of its `fetch`.
  const { code, cause } = error as { code?: unknown; cause?: unknown };
  return code === 'OAUTH_TIMEOUT' || cause instanceof OutboundError;
}

/** Indicated by the error code, or only by a challenge (RFC 6749 section 5.2). */
function isClientRefused(error: unknown, library: Library): boolean {
  if (error instanceof library.ResponseBodyError) return error.error === 'invalid_client';
  return error instanceof library.WWWAuthenticateChallengeError;
}

/** Omits the provider's responses, which may contain tokens. */
function reasonOf(error: unknown): Readonly<Record<string, unknown>> {
  const fields = error as Record<string, unknown>;
  const { message, code, error: oauthError, error_description: words, cause } = fields;
  const because = cause instanceof Error ? cause.message : undefined;
  return { reason: message, code, oauthError, words, because };
}

/** The `TM_OIDC_*` settings: the identity provider, and who may sign in. */
import {
  given,
  oneOf,
  optionalFile,
  required,
  valueOf,
  type Environment,
} from '../../../platform/runtime/environment.ts';
import type { SettingName } from '../../../platform/settings-and-defaults.ts';
import { invalid } from '../../../platform/runtime/setting-problem.ts';
import { readEntry, type Admission, type Reading } from './admission.ts';

export interface OidcSettings extends Reading {
  /** The provider's URL, without `/.well-known/openid-configuration`. */
  readonly issuer: string;
  readonly clientId: string;
  /** Null for a public client, which PKCE alone protects. */
  readonly clientSecret: string | null;
  /** The client's registered authentication method; null tries both. */
  readonly clientAuth: ClientAuth | null;
  /** The provider's display name. */
  readonly name: string;
  /** The scopes to request, separated by spaces. */
  readonly scope: string;
  /** How long a session lasts at most. */
  readonly sessionHours: number;
}

/** `client_secret_basic` is the default (OpenID Registration 1.0, section 2). */
export const CLIENT_AUTHS = ['client_secret_basic', 'client_secret_post'] as const;
export type ClientAuth = (typeof CLIENT_AUTHS)[number];

const MAX_HOURS = 168;

/** Null if no provider is configured. Throws `config.invalid`. */
export function readOidcSettings(env: Environment): OidcSettings | null {
  const issuer = given(env, 'TM_OIDC_ISSUER');
  if (issuer === undefined) return null;
  requireIssuer(issuer);

  return {
    issuer,
    clientId: required(env, 'TM_OIDC_CLIENT_ID'),
    clientSecret:
      given(env, 'TM_OIDC_CLIENT_SECRET') ?? optionalFile(env, 'TM_OIDC_CLIENT_SECRET_FILE'),
    clientAuth: clientAuthOf(given(env, 'TM_OIDC_CLIENT_AUTH')),
    name: given(env, 'TM_OIDC_NAME') ?? new URL(issuer).host,
    scope: scopeOf(valueOf(env, 'TM_OIDC_SCOPES')),
    groupsClaim: valueOf(env, 'TM_OIDC_GROUPS_CLAIM'),
    trustsEmail: oneOf(env, 'TM_OIDC_TRUST_EMAIL', ['on', 'off']) === 'on',
    admission: readAdmission(env),
    sessionHours: hoursOf(valueOf(env, 'TM_OIDC_SESSION_HOURS')),
  };
}

function clientAuthOf(text: string | undefined): ClientAuth | null {
  const way = CLIENT_AUTHS.find((one) => one === text);
  if (text === undefined || way !== undefined) return way ?? null;
  throw invalid('TM_OIDC_CLIENT_AUTH', `is "${text}", not one of ${CLIENT_AUTHS.join(', ')}`);
}

/** Requires TLS, except on loopback: secrets and identities are sent there. */
function requireIssuer(issuer: string): void {
  const name = 'TM_OIDC_ISSUER';
  if (!URL.canParse(issuer)) throw invalid(name, `is "${issuer}", not a URL`);
  const url = new URL(issuer);
  // With a direct discovery URL, the document's issuer would not be checked.
  if (url.pathname.includes('/.well-known/')) {
    throw invalid(name, 'is the URL of a document: leave out /.well-known/ and what follows');
  }
  if (url.protocol === 'https:' || isPlain(url)) return;
  throw invalid(name, `is "${issuer}", not an https URL; http is for this machine's own addresses`);
}

/** Whether it is a loopback URL without TLS. */
export function isPlain({ protocol, hostname }: URL): boolean {
  return protocol === 'http:' && /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(hostname);
}

/** Without `openid`, the provider returns no identity. */
function scopeOf(text: string): string {
  const scopes = text.split(/[\s,]+/).filter(Boolean);
  if (scopes.includes('openid')) return scopes.join(' ');
  throw invalid('TM_OIDC_SCOPES', `is "${text}", without the scope openid`);
}

function readAdmission(env: Environment): Admission {
  const admission = {
    admin: entriesIn(env, 'TM_OIDC_ADMINS'),
    operator: entriesIn(env, 'TM_OIDC_OPERATORS'),
    reader: entriesIn(env, 'TM_OIDC_READERS'),
  };
  if (Object.values(admission).some(({ length }) => length > 0)) return admission;
  throw invalid('TM_OIDC_ADMINS', 'is not set, nor are TM_OIDC_OPERATORS and TM_OIDC_READERS');
}

function entriesIn(env: Environment, name: SettingName): string[] {
  const parts = (given(env, name) ?? '').split(',').map((part) => part.trim());
  return parts.filter(Boolean).map(readEntry);
}

function hoursOf(text: string): number {
  const hours = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (hours >= 1 && hours <= MAX_HOURS) return hours;
  const what = `is "${text}", not a number of hours from 1 to ${MAX_HOURS}`;
  throw invalid('TM_OIDC_SESSION_HOURS', what);
}

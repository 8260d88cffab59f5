/**
 * Credentials made of saved values (`Bearer ${token}`) hold no secret, so they stay readable in the definition. All
 * other credentials become references.
 */
import { escapePointer } from '../values/pointer.ts';
import type { CompletedRequest } from './http.ts';
import type { HttpInput } from './http-schema.ts';
import { CREDENTIAL_HEADERS, type TextInput } from './input.ts';
import { isCredential, partsOfUrl } from './query.ts';
import { holdsNoSecret, referencesTo } from './saved-values.ts';
import { pickBy } from '../values/objects.ts';
import { badField } from '../parsing/bad-field.ts';

type Request = HttpInput & { readonly url: string };

interface Aside {
  /** The input for `completeHttp`, without the values that it would mistake for secrets. */
  readonly url: string;
  readonly http: HttpInput;
  readonly restore: (completed: CompletedRequest) => CompletedRequest;
}

/** The placeholder for a saved URL. */
const PLACEHOLDER = 'https://saved.invalid';

export function putAside({ url: written, ...http }: Request, at: string): Aside {
  const { url: whole, start } = hostOf(written, `${at}/url`);
  const { url, parameters } = withoutParameters(whole, http.query ?? {}, at);
  const headers = savedHeaders(http, at);
  const query = pickBy(http.query ?? {}, (value) => !isReferring(value));
  const others = pickBy(http.headers ?? {}, (_value, name) => !headers.has(name.toLowerCase()));
  const { auth, ...rest } = http;
  const isAuthSaved = auth !== undefined && 'bearer' in auth && isReferring(auth.bearer);
  return {
    url,
    http: {
      ...rest,
      ...(auth === undefined || isAuthSaved ? {} : { auth: literalAuth(auth, at) }),
      query,
      headers: others,
    },
    restore: (completed) => ({
      url:
        start +
        withParameters(completed.url, parameters).slice(start === '' ? 0 : PLACEHOLDER.length),
      http: {
        ...completed.http,
        headers: { ...completed.http.headers, ...Object.fromEntries(headers) },
      },
    }),
  };
}

/** The host is literal or comes from a whole saved URL; a value must not change part of it. */
function hostOf(url: string, at: string): { url: string; start: string } {
  const [start] = /^\$\{[^}]*\}/.exec(url) ?? [];
  if (start !== undefined) return { url: PLACEHOLDER + url.slice(start.length), start };
  const [, origin = '', saved] = /^(\w+:\/\/[^/?#$]*)(\$\{[^}]*\})?/.exec(url) ?? [];
  if (saved === undefined) return { url, start: '' };
  const rest = url.slice(origin.length);
  const isPath = /^\w+:\/\/.*[\w\]]$/.test(origin) && !/^[^/?#]*@|^\$\{[^}]*\}[^/?#$]/.test(rest);
  if (isPath) return { url: `${origin}/${rest}`, start: '' };
  throw badField(
    at,
    'must write out its host: only its path and query, or all of it, can be saved values',
  );
}

const isReferring = (text: TextInput): text is string =>
  typeof text === 'string' && referencesTo(text).length > 0;

function savedHeaders({ headers = {}, auth }: HttpInput, at: string): Map<string, string> {
  const saved = new Map<string, string>();
  for (const [name, value] of Object.entries(headers)) {
    const key = name.toLowerCase();
    if (!CREDENTIAL_HEADERS.has(key) || !isReferring(value)) continue;
    requirePure(value, `${at}/headers/${escapePointer(name)}`);
    saved.set(key, value);
  }
  if (auth !== undefined && 'bearer' in auth && isReferring(auth.bearer)) {
    requirePure(auth.bearer, `${at}/auth/bearer`);
    saved.set('authorization', `Bearer ${auth.bearer}`);
  }
  return saved;
}

function requirePure(value: string, at: string): void {
  if (holdsNoSecret(value)) return;
  throw badField(
    at,
    'mixes a saved value with text that is kept secret: write one of the two, such as Bearer ${token}',
  );
}

function literalAuth(auth: NonNullable<HttpInput['auth']>, at: string): typeof auth {
  if ('oauth2' in auth) {
    const { clientSecret, parameters = {}, scopes = [], tokenUrl, clientId } = auth.oauth2;
    if (
      [tokenUrl, clientId, clientSecret, ...scopes, ...Object.values(parameters)].some(isReferring)
    ) {
      throw badField(`${at}/auth/oauth2`, 'cannot use saved values: write each of its fields out');
    }
    return auth;
  }
  const [[scheme, login] = []] = Object.entries(auth) as [string, { password?: TextInput }][];
  if (login?.password !== undefined && isReferring(login.password)) {
    throw badField(
      `${at}/auth/${scheme}/password`,
      'cannot be a saved value: write it as { secret: VALUE }',
    );
  }
  return auth;
}

/** Parameters that are credentials by name or position, and are saved values. */
function withoutParameters(
  url: string,
  query: NonNullable<HttpInput['query']>,
  at: string,
): { url: string; parameters: string[] } {
  const { base, search = '', fragment } = partsOfUrl(url);
  const parts = search === '' ? [] : search.split('&');
  const isSaved = (part: string): boolean => {
    const [name = '', value = ''] = part.split('=', 2);
    if (!isCredential(name) || !isReferring(value)) return false;
    requirePure(value, `${at}/url`);
    return true;
  };
  const added = Object.entries(query).flatMap(([name, value]) => {
    if (!isReferring(value)) return [];
    requirePure(value, `${at}/query/${escapePointer(name)}`);
    return [`${encodeURIComponent(name)}=${value}`];
  });
  const kept = parts.filter((part) => !isSaved(part));
  return {
    url: base + (kept.length === 0 ? '' : `?${kept.join('&')}`) + fragment,
    parameters: [...parts.filter(isSaved), ...added],
  };
}

function withParameters(url: string, parameters: readonly string[]): string {
  if (parameters.length === 0) return url;
  const [before = '', ...fragment] = url.split(/(?=#)/);
  return [before, before.includes('?') ? '&' : '?', parameters.join('&'), ...fragment].join('');
}

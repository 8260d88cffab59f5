import { decodeCheck, encodeCheck, type DecodedHttp, type RequestSettings } from './codec/index.ts';
import { completeHeaders, completeTls, type SecretCollector, type TargetInput } from './input.ts';
import { completeProxy } from './proxy.ts';
import { concealQuery } from './query.ts';
import { connectionAdviceFor, maskAddress } from './refused-address.ts';
import { splitCredentials } from './url-credentials.ts';
import type { Embedded } from './embedded.ts';
import {
  checkKind,
  CONTENT_SUBJECTS,
  PROBE_SUBJECTS,
  TLS_SUBJECTS,
  type Completion,
} from './kind.ts';
import { withoutNull, type Fields } from './written-fields.ts';
import { completeOAuth2, embeddedInOAuth2, writtenOAuth2 } from './oauth2.ts';
import { HttpCheck, HttpInput, type HttpAuth } from './http-schema.ts';
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';

export type CompletedRequest = Pick<DecodedHttp, 'url' | 'http'>;

export function completeHttp(
  target: TargetInput,
  input: HttpInput,
  { secrets, evidence }: Pick<Completion, 'secrets' | 'evidence'>,
): CompletedRequest {
  const { captureBody = 'hash' } = evidence ?? {};
  const { url: whole, credentials } = splitCredentials(httpUrlOf(target), '/url');
  const { url, query } = concealQuery(whole, input.query ?? {}, secrets);
  return {
    url,
    http: {
      method: input.method ?? 'GET',
      headers: completeHeaders(input.headers ?? {}, 'http', secrets),
      body: input.body === undefined ? null : secrets.publish(input.body, 'http.body'),
      auth: completeAuth(input.auth ?? (credentials && { basic: credentials }), secrets),
      version: input.version ?? '1.1',
      ...(input.version === '1.1' ? { onlyHttp1: true } : {}),
      followRedirects: input.followRedirects ?? true,
      maxRedirects: input.maxRedirects ?? null,
      maxBodyBytes: input.maxBodyBytes ?? 1_048_576,
      ipFamily: input.ipFamily ?? 'any',
      tls: completeTls(input.tls, 'http', secrets),
      traceparent: input.traceparent ?? true,
      ...(captureBody === 'hash' ? {} : { captureBody }),
      ...(Object.keys(query).length === 0 ? {} : { query }),
      ...(input.proxy === undefined ? {} : { proxy: completeProxy(input.proxy, secrets) }),
      ...(input.idempotent === true ? { idempotent: true } : {}),
      ...(input.cache === 'bypass' ? { cache: input.cache } : {}),
    },
  };
}

function httpUrlOf(target: TargetInput): string {
  refuseFields(
    target,
    ['host', 'port'],
    'is not used by http: give `url`, or another `type`, such as tcp',
  );
  if (target.url === undefined) throw missing('/url', 'is required by http');
  if (!/^https?:\/\/[^/?#\s]+/i.test(target.url)) {
    const advice = connectionAdviceFor(target.url) ?? adviceFor(target.url);
    const fault = `"${maskAddress(target.url)}" is not an http or https URL`;
    throw badField('/url', advice === null ? fault : `${fault}: ${advice}`);
  }
  return target.url.replace(/^https?/i, (scheme) => scheme.toLowerCase());
}

function adviceFor(url: string): string | null {
  const type = /^(tcp|tls|udp):\/\//i.exec(url)?.[1]?.toLowerCase();
  if (type !== undefined) return `write \`type: ${type}\` with \`host\` and \`port\``;
  return /^[\w.-]+(:\d+)?([/?]|$)/.test(url) ? 'put https:// before it' : null;
}

type AuthInput = NonNullable<HttpInput['auth']>;

function completeAuth(input: AuthInput | undefined, secrets: SecretCollector): HttpAuth | null {
  if (input === undefined) return null;
  if ('oauth2' in input) return { scheme: 'oauth2', oauth2: completeOAuth2(input.oauth2, secrets) };
  if ('bearer' in input) {
    return { scheme: 'bearer', token: secrets.conceal(input.bearer, 'http.auth.token') };
  }
  const [scheme, { username, password }] =
    'digest' in input ? (['digest', input.digest] as const) : (['basic', input.basic] as const);
  return { scheme, username, password: secrets.conceal(password, 'http.auth.password') };
}

/** Omits `captureBody`, which the input has under `evidence`. */
export const writtenHttp = ({ onlyHttp1, ...http }: RequestSettings): Fields =>
  withoutNull({
    ...http,
    auth: writtenAuth(http.auth),
    version: http.version === '1.1' && onlyHttp1 !== true ? null : http.version,
    captureBody: null,
  });

function writtenAuth(auth: HttpAuth | null): Fields | null {
  if (auth === null) return null;
  if (auth.scheme === 'oauth2') return { oauth2: writtenOAuth2(auth.oauth2) };
  if (auth.scheme === 'bearer') return { bearer: auth.token };
  return { [auth.scheme]: { username: auth.username, password: auth.password } };
}

export const embeddedInAuth = (auth: HttpAuth | null, at: string): Embedded[] =>
  auth?.scheme === 'oauth2' ? embeddedInOAuth2(auth.oauth2, at) : [];

export const HTTP = checkKind('http', {
  label: 'Website',
  hint: 'HTTP or HTTPS',
  since: '0.1.0',
  target: { field: 'url' },
  editor: { request: 'http', tls: { at: '/http/tls' } },
  schemes: ['http', 'https'],
  input: { http: HttpInput },
  definition: HttpCheck,
  subjects: ['status', 'header', ...PROBE_SUBJECTS, ...CONTENT_SUBJECTS, ...TLS_SUBJECTS],
  uses: ['ipFamily', 'addresses', 'evidence', 'expected_status'],
  hasShape: true,
  changesHost: true,
  publishesExcerpts: ({ http }) => http.captureBody === 'excerpt',
  complete(input, completion) {
    const { common, ipFamily } = completion;
    const { url, http } = completeHttp(input, { ipFamily, ...input.http }, completion);
    return encodeCheck({ type: 'http', url, ...common, http });
  },
  written(definition) {
    const { http } = decodeCheck(definition);
    return { http: writtenHttp(http), evidence: { captureBody: http.captureBody ?? 'hash' } };
  },
  writtenAt: {
    '/http/auth/token': '/http/auth/bearer',
    '/http/auth/password': '/http/auth/basic/password',
  },
  requestsOf: (check) => [check],
  describeTarget: ({ url }) => url,
  embeddedIn: ({ url, http }) => [
    { pointer: '/url', url },
    { pointer: '/http/tls', tls: http.tls },
    ...embeddedInAuth(http.auth, ''),
  ],
});

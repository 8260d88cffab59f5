/** The schemas of an HTTP request, which the steps of a journey share. */
import Type, { type Static } from 'typebox';
import { Nullable, Strict, HTTP_URL } from '../schema.ts';
import { CheckCommon, IpFamily, SecretRef, SentHeaders, SentText, TlsSettings } from './common.ts';
import { HeadersInput, IpFamilyInput, TextInput, TlsInput } from './input.ts';
import { HttpProxy, HttpProxyInput } from './proxy.ts';
import { SecretQuery, SecretQueryInput } from './query.ts';
import { OAuth2, OAuth2Input } from './oauth2.ts';
import { OfFormat5, Since5 } from '../evidence-formats.ts';
import { HTTP_METHODS } from '../http-methods.ts';

const Method = Type.Enum([...HTTP_METHODS]);
/** `auto` offers both and takes what the server prefers; over plain HTTP it is 1.1. */
const Version = Type.Enum(['1.1', '2', 'auto']);
export type HttpVersion = Static<typeof Version>;
const MaxRedirects = Type.Integer({ minimum: 0, maximum: 20 });
const MaxBodyBytes = Type.Integer({ minimum: 0, maximum: 16_777_216 });

const Username = Type.String({
  pattern: '^[^:]*$',
  patternErrorMessage: 'must not contain a colon',
  maxLength: 1_024,
});

export const HttpAuth = Type.Union([
  Strict({ scheme: Type.Literal('basic'), username: Username, password: SecretRef }),
  /** RFC 7616: the password itself is never sent. */
  Strict({ scheme: Type.Literal('digest'), username: Username, password: SecretRef }),
  Strict({ scheme: Type.Literal('bearer'), token: SecretRef }),
  Strict({ scheme: Type.Literal('oauth2'), oauth2: OfFormat5(OAuth2) }),
]);
export type HttpAuth = Static<typeof HttpAuth>;

/** The settings of one request. */
export const HttpSettings = Strict({
  method: Method,
  headers: SentHeaders,
  body: Nullable(SentText),
  auth: Nullable(HttpAuth),
  /** The default, `1.1`, is content with HTTP/1.1, and leaves the agent free to offer HTTP/2 as well. */
  version: Version,
  /** HTTP/2 is not offered: `version: 1.1` was written. Of format 7. */
  onlyHttp1: Type.Optional(Type.Literal(true)),
  followRedirects: Type.Boolean(),
  maxRedirects: MaxRedirects,
  /** Limit of the content, before and after decompression. */
  maxBodyBytes: MaxBodyBytes,
  ipFamily: IpFamily,
  tls: TlsSettings,
  /** Send a W3C `traceparent`. */
  traceparent: Type.Boolean(),
  /** How much of the body a result keeps. Absent for `hash`, so that older digests are unchanged. */
  captureBody: Type.Optional(Type.Enum(['none', 'excerpt'])),
  /** Absent where there are none, so that older definitions keep their digests. */
  query: Type.Optional(SecretQuery),
  /** Absent where requests go straight to the target. */
  proxy: Type.Optional(HttpProxy),
  /** A POST or PATCH may be retried after it was sent. */
  idempotent: Since5(Type.Literal(true)),
});

/** HTTP or HTTPS request; `url` says which. */
export const HttpCheck = Strict({
  type: Type.Literal('http'),
  url: Type.String(HTTP_URL),
  ...CheckCommon,
  http: HttpSettings,
});
export type HttpCheck = Static<typeof HttpCheck>;

const PasswordInput = Strict({ username: Type.String(), password: TextInput });

export const HttpInput = Strict({
  method: Type.Optional(Method),
  headers: Type.Optional(HeadersInput),
  body: Type.Optional(TextInput),
  auth: Type.Optional(
    Type.Union([
      Strict({ basic: PasswordInput }),
      Strict({ digest: PasswordInput }),
      Strict({ bearer: TextInput }),
      Strict({ oauth2: OAuth2Input }),
    ]),
  ),
  version: Type.Optional(Version),
  followRedirects: Type.Optional(Type.Boolean()),
  maxRedirects: Type.Optional(MaxRedirects),
  maxBodyBytes: Type.Optional(MaxBodyBytes),
  ipFamily: IpFamilyInput,
  tls: Type.Optional(TlsInput),
  traceparent: Type.Optional(Type.Boolean()),
  cache: Type.Optional(
    Type.Enum(['allow', 'bypass'], {
      description: '`bypass` gets past caches to the origin, with a new URL for each request.',
    }),
  ),
  query: Type.Optional(SecretQueryInput),
  proxy: Type.Optional(HttpProxyInput),
  idempotent: Type.Optional(
    Type.Boolean({
      description: 'Sending this POST or PATCH twice is harmless: it may be retried.',
    }),
  ),
});
export type HttpInput = Static<typeof HttpInput>;

/** OAuth 2 client credentials (RFC 6749 section 4.4), as the authentication of an HTTP request. */
import Type, { type Static } from 'typebox';
import { mapValues } from '../values/objects.ts';
import { escapePointer } from '../values/pointer.ts';
import { Strict, HTTP_URL } from '../schema.ts';
import { difference, type Fields } from './written-fields.ts';
import { SecretRef, SentText, TlsSettings } from './common.ts';
import { completeTls, SecretCollector, TextInput, TlsInput } from './input.ts';
import type { Embedded } from './embedded.ts';
import { badField } from '../parsing/bad-field.ts';

const AT = '/http/auth/oauth2';
const ClientId = Type.String({ minLength: 1, maxLength: 1_024 });
const Scopes = Type.Array(
  Type.String({
    pattern: '^[\\x21\\x23-\\x5b\\x5d-\\x7e]{1,512}$',
    patternErrorMessage: 'must be one scope without spaces, such as orders:read',
  }),
  { maxItems: 64 },
);
const ParameterName = Type.String({ maxLength: 128 });
const ClientAuth = Type.Enum(['auto', 'basic', 'body'], {
  description: 'Where the client secret is sent. `auto` tries the header, then the body.',
});

export const OAuth2 = Strict({
  tokenUrl: Type.String(HTTP_URL),
  clientId: ClientId,
  clientSecret: SecretRef,
  scopes: Scopes,
  /** Further fields of the token request, such as `audience`. */
  parameters: Type.Record(ParameterName, SentText, { maxProperties: 16 }),
  clientAuth: ClientAuth,
  /** For the identity provider, whose certificate need not come from the target's authority. */
  tls: TlsSettings,
});
export type OAuth2 = Static<typeof OAuth2>;

export const OAuth2Input = Strict({
  tokenUrl: Type.String({ maxLength: 2_048 }),
  clientId: ClientId,
  clientSecret: TextInput,
  scopes: Type.Optional(Scopes),
  parameters: Type.Optional(Type.Record(ParameterName, TextInput, { maxProperties: 16 })),
  clientAuth: Type.Optional(ClientAuth),
  tls: Type.Optional(TlsInput),
});
export type OAuth2Input = Static<typeof OAuth2Input>;

/** Parameters that the check sets, with what to write instead. */
const RESERVED = new Map([
  ['grant_type', 'is always client_credentials: leave it out'],
  ['client_id', 'is set by the check: write `clientId`'],
  ['client_secret', 'is set by the check: write `clientSecret`'],
  ['scope', 'is set by the check: write `scopes`'],
]);

export function completeOAuth2(input: OAuth2Input, secrets: SecretCollector): OAuth2 {
  if (!/^https?:\/\/[^/?#@\s]+(?:[/?][^#\s]*)?$/.test(input.tokenUrl)) {
    // The value is not echoed, because it may contain a password.
    throw badField(
      `${AT}/tokenUrl`,
      'must be a URL without a password or fragment, such as https://id.example/oauth/token',
    );
  }
  const parameters = mapValues(input.parameters ?? {}, (value, name) => {
    const refusal = RESERVED.get(name);
    if (refusal !== undefined) throw badField(`${AT}/parameters/${escapePointer(name)}`, refusal);
    return secrets.publishField(name, value, `http.auth.oauth2.parameters.${name}`);
  });
  return {
    tokenUrl: input.tokenUrl,
    clientId: input.clientId,
    clientSecret: secrets.conceal(input.clientSecret, 'http.auth.oauth2.clientSecret'),
    scopes: input.scopes ?? [],
    parameters,
    clientAuth: input.clientAuth ?? 'auto',
    tls: completeTls(input.tls, 'http.auth.oauth2', secrets),
  };
}

/** Omits defaults. */
export function writtenOAuth2(client: OAuth2): Fields {
  const { tokenUrl, clientId, clientSecret } = client;
  const required = { tokenUrl, clientId, clientSecret };
  return { ...required, ...difference(client, completeOAuth2(required, new SecretCollector())) };
}

export function embeddedInOAuth2({ tokenUrl, tls }: OAuth2, at: string): Embedded[] {
  return [
    { pointer: `${at}${AT}/tokenUrl`, url: tokenUrl },
    { pointer: `${at}${AT}/tls`, tls },
  ];
}

/** A monitor's HTTP proxy. */
import Type, { type Static } from 'typebox';
import { Strict } from '../schema.ts';
import { SecretRef } from './common.ts';
import { type SecretCollector, TextInput } from './input.ts';
import { splitCredentials } from './url-credentials.ts';
import { badField } from '../parsing/bad-field.ts';

/** `https` targets are reached through a tunnel (CONNECT), so the proxy sees only their names. */
export const HttpProxy = Strict({
  url: Type.String({ pattern: '^http://', maxLength: 2_048 }),
  /** Absent without proxy authentication. */
  username: Type.Optional(Type.String({ pattern: '^[^:]*$', maxLength: 1_024 })),
  password: Type.Optional(SecretRef),
});
export type HttpProxy = Static<typeof HttpProxy>;

export const HttpProxyInput = Type.Union(
  [
    Type.String({ maxLength: 2_048 }),
    Strict({
      url: Type.String({ maxLength: 2_048 }),
      username: Type.Optional(Type.String({ maxLength: 1_024 })),
      password: Type.Optional(TextInput),
    }),
  ],
  { description: 'http://proxy.example:3128, or { url, username, password }.' },
);
export type HttpProxyInput = Static<typeof HttpProxyInput>;

const ADDRESS = /^http:\/\/((?:[a-z0-9._-]+|\[[0-9a-f:.]+\])(?::\d{1,5})?)\/?$/i;

export function completeProxy(input: HttpProxyInput, secrets: SecretCollector): HttpProxy {
  const given = typeof input === 'string' ? { url: input } : input;
  const { url, credentials } = splitCredentials(given.url, '/http/proxy');
  const address = ADDRESS.exec(url)?.[1];
  if (address === undefined) {
    // The value is not echoed, because it may contain a password.
    throw badField('/http/proxy', 'is not an HTTP proxy: write http://proxy.example:3128');
  }
  const username = given.username ?? credentials?.username;
  const password = given.password ?? credentials?.password;
  if (username === undefined && password !== undefined) {
    throw badField('/http/proxy', 'has a password but no username');
  }
  return {
    url: `http://${address.toLowerCase()}`,
    ...(username !== undefined && { username }),
    ...(password !== undefined && { password: secrets.conceal(password, 'http.proxy.password') }),
  };
}

/** Form values for a monitor's `http` block, preserving fields that the form lacks. */
import { asFields, fieldText, withFields, type Fields } from '../model/fields.ts';

/** Plain text, or a reference to a stored secret. */
export type Text = string | Fields;

export const isStoredSecret = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'secretRef' in value;

const textOf = (value: unknown): Text =>
  typeof value === 'object' && value !== null ? (value as Fields) : fieldText(value);

export const AUTH_KINDS = [
  ['none', 'None'],
  ['basic', 'Basic (username and password)'],
  ['bearer', 'Bearer token'],
  ['digest', 'Digest'],
  ['oauth2', 'OAuth 2 client credentials'],
] as const;

export type AuthKind = (typeof AUTH_KINDS)[number][0];

export interface Auth {
  readonly kind: AuthKind;
  readonly username: string;
  readonly secret: Text;
  /** For OAuth 2, the fields besides the client's id and secret. */
  readonly provider?: Fields;
}

export function authOf({ auth }: Fields): Auth {
  const known = (auth ?? {}) as Fields;
  if (known['bearer'] !== undefined) {
    return { kind: 'bearer', username: '', secret: textOf(known['bearer']) };
  }
  if (known['oauth2'] !== undefined) {
    const { clientId, clientSecret, ...provider } = asFields(known['oauth2']);
    return {
      kind: 'oauth2',
      username: fieldText(clientId),
      secret: textOf(clientSecret),
      provider,
    };
  }
  for (const kind of ['basic', 'digest'] as const) {
    const own = known[kind] as Fields | undefined;
    if (own === undefined) continue;
    return { kind, username: fieldText(own['username']), secret: textOf(own['password']) };
  }
  return { kind: 'none', username: '', secret: '' };
}

export function writtenAuth({ kind, username, secret, provider }: Auth): Fields | undefined {
  if (kind === 'none') return undefined;
  if (kind === 'oauth2')
    return { oauth2: { ...provider, clientId: username, clientSecret: secret } };
  return kind === 'bearer' ? { bearer: secret } : { [kind]: { username, password: secret } };
}

/** Undefined if the block ends up empty. */
export function httpWith(http: Fields, changes: Fields): Fields | undefined {
  const fields = withFields(http, changes);
  return Object.keys(fields).length === 0 ? undefined : fields;
}

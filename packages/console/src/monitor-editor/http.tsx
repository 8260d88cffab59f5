/** An HTTP request's method, headers and authentication. Stored secrets are never shown. */
import { HTTP_METHODS } from '@trustmonitor/protocol';
import { useState } from 'react';
import { fieldText, withFields, type Fields } from '../model/fields.ts';
import {
  AUTH_KINDS,
  authOf,
  httpWith,
  isStoredSecret,
  writtenAuth,
  type Auth,
  type AuthKind,
} from './http-options.ts';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Fold, type WrittenProps } from '../parts/written-fields.tsx';
import { Pairs } from '../parts/entries.tsx';

export const METHODS = HTTP_METHODS.map((method) => [method, method] as const);

/** `block` is the field that holds the request. */
export function HttpOptions({ of, block }: { readonly of: WrittenProps; readonly block: string }) {
  const http = (of.written[block] ?? {}) as Fields;
  const errorAt = (at: string) => of.errorAt(`/${block}${at}`);
  const places = ['method', 'headers', 'auth'].map((name) => `/${block}/${name}`);
  const set = (changes: Fields): void => of.onWrite({ [block]: httpWith(http, changes) });
  const method = typeof http['method'] === 'string' ? http['method'] : 'GET';
  return (
    <Fold of={of} title="Headers and authentication" places={places}>
      <Select<string>
        label="Method"
        value={method}
        options={METHODS}
        onValue={(chosen) => set({ method: chosen === 'GET' ? undefined : chosen })}
      />
      <Idempotent method={method} written={http} onWrite={set} />
      <Headers written={http} onWrite={set} errorAt={errorAt} />
      <Authentication written={http} onWrite={set} errorAt={errorAt} />
    </Fold>
  );
}

interface IdempotentProps extends Omit<WrittenProps, 'errorAt'> {
  readonly method: string;
}

/** Other methods are always retried. */
export function Idempotent({ method, written, onWrite }: IdempotentProps) {
  if (method !== 'POST' && method !== 'PATCH') return null;
  return (
    <Checkbox
      label="Retry after a lost response: sending this twice is harmless"
      checked={written['idempotent'] === true}
      onCheck={(isOn) => onWrite({ idempotent: isOn ? true : undefined })}
    />
  );
}

export function Headers({ written, onWrite, errorAt }: WrittenProps) {
  return (
    <Pairs
      label="Headers"
      value={written['headers']}
      onValue={(headers) => onWrite({ headers })}
      fault={errorAt('/headers')}
    />
  );
}

function Provider({ written, onWrite, errorAt }: WrittenProps) {
  // The text is kept as it is typed, because the list has no place for a final space.
  const [scopes, setScopes] = useState([written['scopes']].flat().map(fieldText).join(' '));
  return (
    <>
      <Field
        label="Token URL"
        value={fieldText(written['tokenUrl'])}
        onValue={(text) => onWrite({ tokenUrl: text })}
        placeholder="https://id.example/oauth/token"
        fault={errorAt('/tokenUrl')}
        required
      />
      <Field
        label="Scopes"
        value={scopes}
        onValue={(text) => {
          setScopes(text);
          onWrite({ scopes: text.match(/\S+/g) ?? undefined });
        }}
        placeholder="orders:read stock:read"
        fault={errorAt('/scopes')}
      />
    </>
  );
}

function Authentication({ written, onWrite, errorAt }: WrittenProps) {
  const auth = authOf(written);
  const onChange = (next: Auth): void => onWrite({ auth: writtenAuth(next) });
  const { kind, username, secret } = auth;
  const isStored = isStoredSecret(secret);
  return (
    <div className="pair">
      <Select<AuthKind>
        label="Authentication"
        value={kind}
        options={AUTH_KINDS}
        onValue={(chosen) => onChange({ ...auth, kind: chosen })}
        fault={errorAt('/auth')}
      />
      {kind === 'oauth2' && (
        <Provider
          written={auth.provider ?? {}}
          onWrite={(changes) =>
            onChange({ ...auth, provider: withFields(auth.provider ?? {}, changes) })
          }
          errorAt={(at) => errorAt(`/auth/oauth2${at}`)}
        />
      )}
      {kind !== 'none' && kind !== 'bearer' && (
        <Field
          label={kind === 'oauth2' ? 'Client ID' : 'Username'}
          value={username}
          onValue={(text) => onChange({ ...auth, username: text })}
          autoComplete="off"
          required
        />
      )}
      {kind !== 'none' && (
        <Field
          label={kind === 'bearer' ? 'Token' : kind === 'oauth2' ? 'Client secret' : 'Password'}
          type="password"
          autoComplete="new-password"
          value={typeof secret === 'string' ? secret : ''}
          onValue={(text) => onChange({ ...auth, secret: text })}
          placeholder={isStored ? 'saved; type to replace' : ''}
          required={!isStored}
        />
      )}
    </div>
  );
}

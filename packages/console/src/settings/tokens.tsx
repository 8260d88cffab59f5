/** API tokens, with their permissions and expiry. */
import { route } from '@trustmonitor/client';
import { DAY_MS, nameToken, type CreatedToken, type TokenResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { useAll, useFirstPage } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, LoadState, Section } from '../parts/basics.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { serverNow } from '../model/server-time.ts';
import { useMay } from '../session.tsx';

export function Tokens({ mayWrite }: { readonly mayWrite: boolean }) {
  const tokens = useAll('/v1/tokens', 500);
  return (
    <Section title="Tokens">
      <LoadState of={tokens} />
      <ul className="rows">
        {tokens.data?.map((token) => (
          <Token key={token.id} token={token} mayWrite={mayWrite} reload={tokens.reload} />
        ))}
      </ul>
      {mayWrite && <NewToken tokens={tokens.data ?? []} onCreated={tokens.reload} />}
    </Section>
  );
}

interface TokenProps {
  readonly token: TokenResource;
  readonly mayWrite: boolean;
  readonly reload: () => void;
}

function Token({ token, mayWrite, reload }: TokenProps) {
  const { id, scopes, team, state, expiresAt, lastUsedAt } = token;
  const teams = useFirstPage(useMay('users:read') && team !== undefined ? '/v1/teams' : null).data;
  return (
    <li>
      <div className="grow">
        <b>
          <bdi>{nameToken(token)}</bdi>
        </b>{' '}
        {state !== 'active' && <span className="tag">{state}</span>}
        <p className="muted">
          {scopes.join(', ')}
          {team !== undefined &&
            ` for the team ${teams?.find((one) => one.id === team)?.name ?? team}`}{' '}
          ·{' '}
          {lastUsedAt === null ? (
            'never used'
          ) : (
            <>
              used <Ago at={lastUsedAt} />
            </>
          )}{' '}
          ·{' '}
          {expiresAt === null ? (
            'never expires'
          ) : (
            <>
              {state === 'expired' ? 'expired' : 'expires'} <Moment at={expiresAt} />
            </>
          )}
        </p>
      </div>
      {mayWrite && state === 'active' && (
        <ActionButton
          className="danger"
          work={() => remove(route('/v1/tokens/{id}', { id })).then(reload)}
        >
          Revoke
        </ActionButton>
      )}
    </li>
  );
}

type Kind = 'read' | 'deploy' | 'operate' | 'admin';

/** Presets for common uses; the API accepts any set of scopes. */
const SCOPES: Readonly<Record<Kind, readonly string[]>> = {
  read: ['read'],
  deploy: ['monitors:write', 'checks:run', 'deployments:write', 'gate:ask'],
  operate: [
    'read',
    'monitors:write',
    'incidents:write',
    'channels:write',
    'maintenance:write',
    'checks:run',
  ],
  admin: ['admin'],
};

const KINDS: readonly (readonly [Kind, string])[] = [
  ['read', 'Read everything'],
  ['operate', 'Operate: monitors, incidents, channels'],
  ['deploy', 'Deploy: apply monitors, ask the gate'],
  ['admin', 'Everything'],
];

/** In days; empty never expires. */
const LIFETIMES = [
  ['', 'never'],
  ['1', 'a day'],
  ['7', 'a week'],
  ['30', '30 days'],
  ['90', '90 days'],
  ['365', 'a year'],
] as const;

const NEW_TOKEN: { name: string; kind: Kind; days: (typeof LIFETIMES)[number][0] } = {
  name: '',
  kind: 'read',
  days: '90',
};

interface NewTokenProps {
  readonly tokens: readonly TokenResource[];
  readonly onCreated: () => void;
}

function NewToken({ tokens, onCreated }: NewTokenProps) {
  const form = useUnsaved('new token', NEW_TOKEN);
  const { name, kind, days } = form.values;
  const [made, setMade] = useState<CreatedToken | null>(null);
  const hasEnded = tokens.some(({ id, state }) => id === made?.id && state !== 'active');
  const submit = async (): Promise<void> => {
    const expiresAt =
      days === '' ? null : new Date(serverNow() + Number(days) * DAY_MS).toISOString();
    const input = { name, scopes: SCOPES[kind], expiresAt };
    setMade(await write('POST', '/v1/tokens', input));
    form.change({ name: '' });
    onCreated();
  };
  return (
    <>
      <ActionForm className="form-row" work={submit} hasErrorBelow>
        <Field label="Name" {...form.field('name')} required placeholder="ci" />
        <Select label="Permissions" options={KINDS} {...form.field('kind')} />
        <Select label="Expires" options={LIFETIMES} {...form.field('days')} />
        <Submit className="">Create token</Submit>
      </ActionForm>
      {made !== null && !hasEnded && (
        <>
          <p>Copy it now. You won’t see it again.</p>
          <Copyable text={made.token} label="the token" />
        </>
      )}
    </>
  );
}

import { DAY_MS, type CreatedToken } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useAction } from '../parts/act.tsx';
import { Copyable, ErrorMessage } from '../parts/basics.tsx';
import { Field, Select } from '../parts/field.tsx';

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

export function NewToken({ onCreated }: { readonly onCreated: () => void }) {
  const [name, setName] = useState('');
  const [kind, setKind] = useState<Kind>('read');
  const [days, setDays] = useState<(typeof LIFETIMES)[number][0]>('90');
  const [made, setMade] = useState<CreatedToken | null>(null);
  const act = useAction();
  const submit = act.onSubmit(async () => {
    const expiresAt =
      days === '' ? null : new Date(Date.now() + Number(days) * DAY_MS).toISOString();
    const input = { name, scopes: SCOPES[kind], expiresAt };
    setMade(await write<CreatedToken>('POST', '/v1/tokens', input));
    setName('');
    onCreated();
  });
  return (
    <>
      <form className="form-row" onSubmit={submit} onInput={act.clear}>
        <Field label="Name" value={name} onText={setName} required placeholder="ci" />
        <Select label="Permissions" value={kind} options={KINDS} onChoose={setKind} />
        <Select label="Expires" value={days} options={LIFETIMES} onChoose={setDays} />
        <button type="submit" disabled={act.isBusy}>
          Create token
        </button>
      </form>
      <ErrorMessage error={act.error} />
      {made !== null && (
        <>
          <p>Copy it now. You won’t see it again.</p>
          <Copyable text={made.token} label="the token" />
        </>
      )}
    </>
  );
}

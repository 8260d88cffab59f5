/** The user's own channels, in their order. A new one counts once a test has arrived. */
import { route } from '@trustmonitor/client';
import { MINUTE_MS, formatDuration, type OwnOnCall } from '@trustmonitor/protocol';
import { useState } from 'react';
import { ChannelForm } from '../channels/channel-form.tsx';
import { canSubscribe, channelOfThisBrowser } from '../channels/push-subscription.ts';
import { Unchecked, remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton, useAction } from '../parts/act.tsx';
import { ErrorMessage, LoadState, Section } from '../parts/basics.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { showToast } from '../model/toast.ts';
import { useMay } from '../session.tsx';
import { useOwnEmail } from '../recipients/overrides.tsx';
import { OwnPaging } from './own-paging.tsx';

const DELAYS_MS = [0, 1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS);
const KINDS = [
  ['sms', 'SMS'],
  ['call', 'Phone call'],
  ['mail', 'Mail'],
  ['channel', 'Push or chat app'],
] as const;

interface Props {
  readonly onChanged?: () => void;
  /** For somebody who has just joined: closes the section. */
  readonly onDismiss?: () => void;
}

export function OwnChannels({ onChanged, onDismiss }: Props) {
  const own = useResource('/v1/on-call/me');
  const mayRespond = useMay('incidents:write');
  const [isAdding, setAdding] = useState(false);
  const done = (): void => {
    setAdding(false);
    own.reload();
    onChanged?.();
  };
  const add = async (input: object): Promise<void> => {
    await write(
      'POST',
      route('/v1/on-call/me/channels', { test: true, keepMail: true }),
      new Unchecked(input),
    );
    showToast('Channel added. Check that its test message has reached you.');
    done();
  };
  if (own.data === null) return <LoadState of={own} />;
  const { channels, pagedFor, ways = KINDS.map(([by]) => by) } = own.data;
  return (
    <Section
      title={onDismiss ? 'How should alerts reach you?' : 'Your channels'}
      aside={
        onDismiss
          ? 'change it any time under On call'
          : 'in this order, until somebody acknowledges'
      }
    >
      {channels.length === 0 && <p className="duty-warning">Alerts cannot reach you yet.</p>}
      <ul className="rows own-channels">
        {channels.map((channel) => (
          <OwnChannel key={channel.id} channel={channel} reload={done} />
        ))}
      </ul>
      {mayRespond && channels.length > 0 && pagedFor && (
        <OwnPaging pagedFor={pagedFor} onSaved={done} />
      )}
      {mayRespond && !isAdding && (
        <div className="actions on-call-tools">
          <button type="button" onClick={() => setAdding(true)}>
            Add channel
          </button>
          {canSubscribe() && (
            <ActionButton
              work={async () => add({ by: 'channel', channel: await channelOfThisBrowser() })}
            >
              Notify this browser
            </ActionButton>
          )}
          {onDismiss && (
            <button type="button" onClick={onDismiss}>
              {channels.length === 0 ? 'Later' : 'Done'}
            </button>
          )}
        </div>
      )}
      {isAdding && <NewChannel ways={ways} add={add} onCancel={() => setAdding(false)} />}
    </Section>
  );
}

interface ChannelProps {
  readonly channel: OwnOnCall['channels'][number];
  readonly reload: () => void;
}

function OwnChannel({ channel, reload }: ChannelProps) {
  const { id, label, afterMs, problem } = channel;
  const mayRespond = useMay('incidents:write');
  const act = useAction();
  const [outcome, setOutcome] = useState('');
  const test = async (): Promise<void> => {
    const { lastError } = await write(
      'POST',
      route('/v1/on-call/me/channels/{id}/test', { id }),
      undefined,
    );
    setOutcome(lastError === null ? 'Test sent.' : `Test not delivered: ${lastError}`);
    reload();
  };
  const delay = (after: string) =>
    write('PUT', '/v1/on-call/me/order', { channels: [{ id, after }] }).then(reload);
  return (
    <li>
      <div className="grow">
        <bdi>{label}</bdi>
        <p className={problem === null ? 'muted' : 'warn'} role="status">
          {outcome ||
            (problem ?? (channel.default && 'Mail may not wake you. Add a channel that does.'))}
        </p>
        <ErrorMessage error={act.error} />
      </div>
      <div className="actions">
        {mayRespond && !channel.default && (
          <select
            aria-label={`When to notify ${label}`}
            value={formatDuration(afterMs)}
            onChange={({ target: { value } }) => act.run(() => delay(value))}
          >
            {[...new Set([...DELAYS_MS, afterMs])].map((ms) => (
              <option key={ms} value={formatDuration(ms)}>
                {ms === 0 ? 'At once' : `After ${formatDuration(ms)}`}
              </option>
            ))}
          </select>
        )}
        {mayRespond && <ActionButton work={test}>Send test</ActionButton>}
        {!channel.default && (
          <ActionButton
            className="danger"
            work={() => remove(route('/v1/on-call/me/channels/{id}', { id })).then(reload)}
          >
            Remove
          </ActionButton>
        )}
      </div>
    </li>
  );
}

interface NewProps {
  readonly ways: NonNullable<OwnOnCall['ways']>;
  readonly add: (input: object) => Promise<void>;
  readonly onCancel: () => void;
}

function NewChannel({ ways, add, onCancel }: NewProps) {
  const [by, setBy] = useState(ways[0] ?? 'channel');
  const [phone, setPhone] = useState('');
  const [typed, setEmail] = useState<string | null>(null);
  const own = useOwnEmail();
  const email = typed ?? own;
  const to = by === 'mail' ? email : phone.replace(/[\s()-]/g, '');
  return (
    <div className="opened">
      <div className="form-grid">
        <Select
          label="Notify me by"
          value={by}
          options={KINDS.filter(([one]) => ways.includes(one))}
          onValue={setBy}
        />
      </div>
      <p className="muted">
        {!ways.includes('sms') && 'For SMS and calls, an admin adds a Twilio channel first. '}
        {!ways.includes('mail') && 'For mail, an admin adds an email channel first.'}
      </p>
      {by === 'channel' ? (
        <ChannelForm
          stored={null}
          isPersonal
          save={(channel) => add({ by, channel })}
          onCancel={onCancel}
        />
      ) : (
        <ActionForm className="form-grid" work={() => add({ by, to })} hasErrorBelow>
          {by === 'mail' ? (
            <Field label="Address" type="email" required value={email} onValue={setEmail} />
          ) : (
            <Field
              label="Phone number"
              type="tel"
              placeholder="+49 30 123456"
              required
              value={phone}
              onValue={setPhone}
            />
          )}
          <div className="actions">
            <Submit>Test and add</Submit>
            <Cancel onClick={onCancel} />
          </div>
        </ActionForm>
      )}
    </div>
  );
}

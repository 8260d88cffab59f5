/** The user's own channels, in their order, and their calendar. */
import { route } from '@trustmonitor/client';
import { MINUTE_MS, formatDuration, type OwnOnCall } from '@trustmonitor/protocol';
import { useState } from 'react';
import { ChannelForm } from '../channels/channel-form.tsx';
import { canSubscribe, channelOfThisBrowser } from '../channels/push-subscription.ts';
import { Unchecked, remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton, useAction } from '../parts/act.tsx';
import { Copyable, ErrorMessage, LoadState, Section } from '../parts/basics.tsx';
import { ShiftNotice } from './shift-notice.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useMay } from '../session.tsx';
import { useOwnEmail } from '../recipients/overrides.tsx';

const DELAYS_MS = [0, 1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS);
const KINDS = [
  ['sms', 'SMS'],
  ['call', 'Phone call'],
  ['mail', 'Mail'],
  ['channel', 'Push or chat app'],
] as const;

export function OwnOnCallSections({ onChanged }: { readonly onChanged: () => void }) {
  const own = useResource('/v1/on-call/me');
  const mayRespond = useMay('incidents:write');
  const [isAdding, setAdding] = useState(false);
  const done = (): void => {
    setAdding(false);
    own.reload();
    onChanged();
  };
  const add = (input: object) =>
    write('POST', '/v1/on-call/me/channels', new Unchecked(input)).then(done);
  if (own.data === null) return <LoadState of={own} />;
  const { channels, calendarUrl } = own.data;
  return (
    <>
      <Section title="Your channels" aside="in this order, until somebody acknowledges">
        {channels.length === 0 && <p className="duty-warning">Alerts cannot reach you yet.</p>}
        <ul className="rows own-channels">
          {channels.map((channel) => (
            <OwnChannel key={channel.id} channel={channel} reload={done} />
          ))}
        </ul>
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
          </div>
        )}
        {isAdding && <NewChannel add={add} onCancel={() => setAdding(false)} />}
      </Section>
      <Section title="Your calendar">
        <div className="own-calendar">
          <ShiftNotice isOn={own.data.notifyAtShiftStart} onSaved={own.reload} />
          <p className="muted">
            Subscribe to this address in your calendar. Anyone who has it sees your shifts.
          </p>
          <Copyable text={calendarUrl} label="the address" />
          <div>
            <ActionButton
              confirm="Replace the address? The old one stops working."
              work={() => write('POST', '/v1/on-call/me/calendar', undefined).then(done)}
            >
              Replace address
            </ActionButton>
          </div>
        </div>
      </Section>
    </>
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
          {outcome || (problem ?? (channel.default && 'The default, until you add a channel.'))}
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
            confirm="Remove this channel?"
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
  readonly add: (input: object) => Promise<void>;
  readonly onCancel: () => void;
}

function NewChannel({ add, onCancel }: NewProps) {
  const [by, setBy] = useState<(typeof KINDS)[number][0]>('sms');
  const [phone, setPhone] = useState('');
  const [typed, setEmail] = useState<string | null>(null);
  const own = useOwnEmail();
  const email = typed ?? own;
  const to = by === 'mail' ? email : phone.replace(/[\s()-]/g, '');
  return (
    <div className="opened">
      <div className="form-grid">
        <Select label="Notify me by" value={by} options={KINDS} onValue={setBy} />
      </div>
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
            <Submit>Add channel</Submit>
            <Cancel onClick={onCancel} />
          </div>
        </ActionForm>
      )}
    </div>
  );
}

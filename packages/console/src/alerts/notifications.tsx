/** Notification channels, test messages and delivery history. */
import { route } from '@trustmonitor/client';
import type { Channel, DeliveryResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { Unchecked, getVersioned, putVersioned, write } from '../api/client.ts';
import { useAll, useRead } from '../api/resource.ts';
import { canSubscribe, subscribeThisBrowser } from '../channels/push-subscription.ts';
import { Link } from '../navigation.tsx';
import { ActionButton, useAction } from '../parts/act.tsx';
import { Empty, ErrorMessage, LoadState, Loading, PageHead, Section } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { Logo } from '../parts/icon.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { ChannelForm } from '../channels/channel-form.tsx';
import { DeleteChannel } from '../channels/delete-channel.tsx';
import { DigestSection } from './digest.tsx';
import { More, useList } from '../parts/more.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { Approval } from '../channels/approval.tsx';
import { History } from '../changes/history.tsx';
import { eventWords } from '../model/words.ts';

const RoutingSection = lazyPart(
  async () => (await import('./routing.tsx')).RoutingSection,
  <Loading />,
);

export function NotificationsPage() {
  const mayWrite = useMay('channels:write');
  const channels = useAll('/v1/channels', 500);
  return (
    <>
      <PageHead title="Channels and routing" lead="Failed deliveries are retried automatically." />
      <LoadState of={channels} />
      {channels.data?.length === 0 && (
        <Empty>No notification channels yet. Add one to get alerts.</Empty>
      )}
      {channels.data?.map((channel, _, all) => (
        <ChannelSection key={channel.id} channel={channel} all={all} reload={channels.reload} />
      ))}
      {mayWrite && <NewChannel onCreated={channels.reload} />}
      {channels.data !== null && (
        <>
          {/* It offers the channels, so it is read again with them. */}
          <RoutingSection key={channels.data.map(({ id }) => id).join()} mayWrite={mayWrite} />
          <DigestSection channels={channels.data} />
        </>
      )}
    </>
  );
}

interface ChannelProps {
  readonly channel: Channel;
  readonly all: readonly Channel[];
  readonly reload: () => void;
}

function ChannelSection({ channel, all, reload }: ChannelProps) {
  const mayWrite = useMay('channels:write');
  const { id } = channel;
  const path = route('/v1/channels/{id}', { id });
  const deliveries = useList(route('/v1/channels/{id}/deliveries', { id }), 10, {
    everyMs: 10_000,
    on: ({ type }) => type.startsWith('incident.'),
  });
  const [tested, setTested] = useState<DeliveryResource | null>(null);
  const [isChanging, setChanging] = useState(false);
  const act = useAction();
  const test = async (): Promise<void> => {
    setTested(await write('POST', route('/v1/channels/{id}/test', { id }), undefined));
    deliveries.reload();
  };
  return (
    <Section
      title={channel.id}
      icon={<Logo type={channel.type} />}
      aside={
        <span className="actions">
          {channel.type}
          {mayWrite && (
            <>
              <button type="button" disabled={act.isBusy} onClick={() => act.run(test)}>
                {act.isBusy ? 'Sending…' : 'Send test'}
              </button>
              <button
                type="button"
                aria-expanded={isChanging}
                onClick={() => setChanging(!isChanging)}
              >
                Edit
              </button>
              <DeleteChannel channel={channel} all={all} onDeleted={reload} />
            </>
          )}
        </span>
      }
    >
      {isChanging && (
        <EditChannel
          id={channel.id}
          onSaved={() => {
            setChanging(false);
            reload();
          }}
          onCancel={() => setChanging(false)}
        />
      )}
      {channel.type === 'email' && <Approval channel={channel} reload={reload} />}
      <ErrorMessage error={act.error} />
      {tested !== null && <Tested delivery={tested} />}
      <LoadState of={deliveries} />
      {deliveries.data !== null && <Deliveries deliveries={deliveries.data} />}
      <More list={deliveries} what={`messages to ${channel.id}`} />
      <History path={path} mayRestore={mayWrite} version={channel} onRestored={reload} />
    </Section>
  );
}

function Tested({ delivery: { state, lastError } }: { readonly delivery: DeliveryResource }) {
  return (
    <p role="status">
      <Mark tone={state === 'delivered' ? 'up' : 'down'} label="" size={14} />{' '}
      {state === 'delivered' ? 'Test delivered.' : `Test not delivered: ${lastError ?? ''}`}
    </p>
  );
}

const TONES: Readonly<Record<DeliveryResource['state'], Tone>> = {
  delivered: 'up',
  pending: 'pending',
  given_up: 'down',
};

function Deliveries({ deliveries }: { readonly deliveries: readonly DeliveryResource[] }) {
  if (deliveries.length === 0) return <p className="muted">No alert has been sent yet.</p>;
  return (
    <ul className="rows">
      {deliveries.map(({ id, type, state, incident, createdAt, attempts, lastError }) => (
        <li key={id}>
          <Mark tone={TONES[state]} label={state.replace('_', ' ')} size={14} />
          <div className="grow">
            {incident === null ? (
              eventWords(type)
            ) : (
              <Link to={paths.incident(incident)}>{eventWords(type)}</Link>
            )}
            {state !== 'delivered' && lastError !== null && <p className="muted">{lastError}</p>}
          </div>
          <span className="muted">
            {attempts > 1 && `${attempts} attempts · `}
            <Moment at={createdAt} />
          </span>
        </li>
      ))}
    </ul>
  );
}

function NewChannel({ onCreated }: { readonly onCreated: () => void }) {
  return (
    <Section
      title="Add a channel"
      aside={
        canSubscribe() && (
          <ActionButton work={() => subscribeThisBrowser().then(onCreated)}>
            Notify this browser
          </ActionButton>
        )
      }
    >
      <ChannelForm
        stored={null}
        save={(channel) => write('POST', '/v1/channels', new Unchecked(channel)).then(onCreated)}
      />
    </Section>
  );
}

interface EditProps {
  readonly id: string;
  readonly onSaved: () => void;
  readonly onCancel: () => void;
}

/** Does not overwrite concurrent changes. */
function EditChannel({ id, onSaved, onCancel }: EditProps) {
  const path = route('/v1/channels/{id}', { id });
  const read = useRead(`edit ${path}`, (signal) => getVersioned(path, signal), {
    isCached: false,
  });
  if (read.data === null) return <LoadState of={read} />;
  const { value: channel, etag } = read.data;
  return (
    <ChannelForm
      stored={channel}
      version={etag}
      save={(changed) => putVersioned(path, changed, etag).then(onSaved)}
      onCancel={onCancel}
    />
  );
}

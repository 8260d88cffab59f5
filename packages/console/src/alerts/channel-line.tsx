/** A channel in one line, which opens to its deliveries and settings. */
import { route } from '@trustmonitor/client';
import { channelKindOf, type Channel, type DeliveryResource } from '@trustmonitor/protocol';
import { useEffect, useState } from 'react';
import { getVersioned, putVersioned, write, remove } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { History } from '../changes/history.tsx';
import { Approval } from '../channels/approval.tsx';
import { ChannelForm } from '../channels/channel-form.tsx';
import { Deliveries, LastDelivery, hasLastFailed } from '../channels/deliveries.tsx';
import { namesOf } from '../model/selector.ts';
import { useAction, ActionButton } from '../parts/act.tsx';
import { ErrorMessage, LoadState } from '../parts/basics.tsx';
import { ClientTag } from '../parts/client.tsx';
import { Icon, Logo } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { More, useList } from '../parts/more.tsx';
import { useMay } from '../session.tsx';

interface Props {
  readonly channel: Channel;
  readonly reload: () => void;
}

interface LineProps extends Props {
  readonly isUnrouted?: boolean;
  readonly onFailing: (id: string, isFailing: boolean) => void;
}

function useLine(id: string, onTested: () => void) {
  const [tested, setTested] = useState<DeliveryResource | null>(null);
  const [isOpen, setOpen] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const act = useAction();
  // The form tests its own values, so an outcome for the stored ones would contradict it.
  const onEditing = (is: boolean): void => {
    setTested(null);
    setEditing(is);
  };
  const toggle = (): void => {
    setOpen(!isOpen);
    setEditing(false);
  };
  const test = async (): Promise<void> => {
    setTested(null);
    setTested(await write('POST', route('/v1/channels/{id}/test', { id }), undefined));
    onTested();
  };
  return { tested, isOpen, isEditing, act, onEditing, toggle, test };
}

export function ChannelLine({ onFailing, isUnrouted = false, ...props }: LineProps) {
  const { channel, reload } = props;
  const { id, name = id } = channel;
  const mayWrite = useMay('channels:write');
  const deliveries = useList(route('/v1/channels/{id}/deliveries', { id }), 10, {
    everyMs: 10_000,
    on: ({ type }) => type.startsWith('incident.'),
  });
  const isFailing = hasLastFailed(deliveries.data ?? []);
  useEffect(() => onFailing(id, isFailing), [onFailing, id, isFailing]);
  const { tested, isOpen, isEditing, act, onEditing, toggle, test } = useLine(
    id,
    deliveries.reload,
  );
  return (
    <section className="channel" aria-label={name}>
      <div className="channel-line">
        <button
          type="button"
          className="quiet"
          aria-expanded={isOpen}
          title={`${id} (${channel.type})`}
          onClick={toggle}
        >
          <Icon name="chevron" />
          <Logo type={channel.type} />
          <b>
            <bdi>{name}</bdi>
          </b>
        </button>
        <span className="channel-type muted">{channelKindOf(channel.type).label}</span>
        {channel.client && !channel.only?.monitors ? (
          <ClientTag id={channel.client} />
        ) : (
          channel.only && <span className="tag">only {namesOf(channel.only)}</span>
        )}
        {deliveries.data !== null && <LastDelivery deliveries={deliveries.data} />}
        {mayWrite && !isEditing && (
          <button type="button" disabled={act.isBusy} onClick={() => act.run(test)}>
            {act.isBusy ? 'Sending…' : 'Send test'}
          </button>
        )}
      </div>
      {isUnrouted && (
        <p className="warn">
          No routing rule names this channel, so it gets only the outages of monitors that name it.
        </p>
      )}
      <ErrorMessage error={act.error ?? deliveries.error} />
      {tested !== null && !isEditing && <Tested delivery={tested} />}
      {isOpen && mayWrite && <Settings {...props} isEditing={isEditing} onEditing={onEditing} />}
      {channel.type === 'email' && !channel.only && (
        <Approval channel={channel} reload={reload} isBrief={!isOpen} />
      )}
      {isOpen && (
        <>
          <Deliveries deliveries={deliveries.data ?? []} />
          <More list={deliveries} what={`messages to ${name}`} />
          <History
            path={route('/v1/channels/{id}', { id })}
            mayRestore={mayWrite}
            version={channel}
            onRestored={reload}
          />
        </>
      )}
    </section>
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

interface SettingsProps extends Props {
  readonly isEditing: boolean;
  readonly onEditing: (isEditing: boolean) => void;
}

function Settings({ channel, reload, isEditing, onEditing }: SettingsProps) {
  const close = (): void => onEditing(false);
  const onSaved = (): void => {
    close();
    reload();
  };
  if (isEditing) return <EditChannel id={channel.id} onSaved={onSaved} onCancel={close} />;
  return (
    <div className="actions">
      <span className="grow muted">
        {'to' in channel && `To ${[channel.to].flat().join(', ')}`}
      </span>
      <button type="button" onClick={() => onEditing(true)}>
        Edit
      </button>
      <ActionButton
        className="danger"
        work={() => remove(route('/v1/channels/{id}', { id: channel.id })).then(reload)}
      >
        Delete
      </ActionButton>
    </div>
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

/** Who gets what, and whether it arrives: the channels, with the routing beside them. */
import { displayName, type Channel } from '@trustmonitor/protocol';
import { useCallback, useState, type ReactNode } from 'react';
import { Unchecked, write } from '../api/client.ts';
import { reloadAll, useAll, useRead } from '../api/resource.ts';
import { ChannelForm } from '../channels/channel-form.tsx';
import { canSubscribe, subscribeThisBrowser } from '../channels/push-subscription.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, Loading, PageHead, Section } from '../parts/basics.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { ChannelLine } from './channel-line.tsx';
import { DigestSection } from './digest.tsx';
import { listUnrouted, routeNewChannel } from './route-channels.ts';
import { LoopbackWarning } from '../parts/loopback-warning.tsx';

const routing = () => import('./routing.tsx');
const RoutingSummary = lazyPart(async () => (await routing()).RoutingSummary, <Loading />);
const RoutingForm = lazyPart(async () => (await routing()).RoutingForm, <Loading />);

const closeForm = (): void => setQuery({ form: null });

export function NotificationsPage() {
  const mayWrite = useMay('channels:write');
  const form = useQuery().get('form');
  const channels = useAll('/v1/channels', 500);
  const { data, reload } = channels;
  const isAdding = mayWrite && (form === 'channel' || data?.length === 0);
  const add = async (channel: unknown): Promise<void> => {
    await write('POST', '/v1/channels', new Unchecked(channel));
    // Not everybody may edit the routing. The channel's line then says that no rule names it.
    await routeNewChannel(data ?? []).catch(() => undefined);
    closeForm();
    reloadAll();
  };
  const actions = mayWrite && (
    <>
      {canSubscribe() && (
        <ActionButton work={() => subscribeThisBrowser().then(reload)}>
          Notify this browser
        </ActionButton>
      )}
      {!isAdding && (
        <Link to={paths.newChannel} className="button primary">
          Add channel
        </Link>
      )}
    </>
  );
  // The routing names the channels, so it is read again with them.
  const key = data?.map(({ id }) => id).join();
  return (
    <>
      <PageHead title="Channels and routing" actions={actions} />
      <LoadState of={channels} />
      {data !== null &&
        (mayWrite && form === 'routing' ? (
          <RoutingForm key={key} onClose={closeForm} />
        ) : (
          <Channels
            all={data}
            reload={reload}
            rules={<RoutingSummary key={key} mayWrite={mayWrite} />}
          >
            {isAdding && (
              <Section title="Add a channel">
                <ChannelForm
                  stored={null}
                  save={add}
                  {...(data.length > 0 && { onCancel: closeForm })}
                />
              </Section>
            )}
          </Channels>
        ))}
      <LoopbackWarning>That includes the link that acknowledges an alert.</LoopbackWarning>
    </>
  );
}

interface ChannelsProps {
  readonly all: readonly Channel[];
  readonly reload: () => void;
  readonly rules: ReactNode;
  /** The form for a new channel. */
  readonly children: ReactNode;
}

function Channels({ all, reload, rules, children }: ChannelsProps) {
  const [states, setStates] = useState<ReadonlyMap<string, boolean>>(new Map());
  const onFailing = useCallback(
    (id: string, isFailing: boolean) => setStates((old) => new Map(old).set(id, isFailing)),
    [],
  );
  const unrouted = useRead(`unrouted among ${all.map(({ id }) => id).join()}`, (signal) =>
    listUnrouted(all, signal),
  ).data;
  const failing = all.filter(({ id }) => states.get(id) === true).map(displayName);
  return (
    <div className="columns channels">
      <div>
        <div>
          {failing.length > 0 && (
            <p className="section warn">Messages do not reach {failing.join(', ')}.</p>
          )}
          {children}
        </div>
        <Section title="Channels" aside="Failed deliveries are retried.">
          {all.length === 0 && <p className="muted">No channels yet. Add one to get alerts.</p>}
          {all.map((channel) => (
            <ChannelLine
              key={channel.id}
              channel={channel}
              reload={reload}
              onFailing={onFailing}
              isUnrouted={unrouted?.includes(channel.id) === true}
            />
          ))}
        </Section>
      </div>
      <div>{rules}</div>
      <DigestSection channels={all} />
    </div>
  );
}

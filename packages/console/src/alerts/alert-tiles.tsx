/** Sets up and tests the first notification channel. */
import { route } from '@trustmonitor/client';
import {
  type Channel,
  displayName,
  type ChannelType,
  type DeliveryResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { Unchecked, write } from '../api/client.ts';
import { canSubscribe, subscribeThisBrowser } from '../channels/push-subscription.ts';
import { Link } from '../navigation.tsx';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Logo } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { ChannelForm } from '../channels/channel-form.tsx';

type Kind = Extract<ChannelType, 'slack' | 'email' | 'telegram' | 'webpush'>;

const TILES: readonly (readonly [kind: Kind, title: string, hint: string])[] = [
  ['slack', 'Slack', 'Incoming webhook'],
  ['email', 'Email', 'Your SMTP server'],
  ['telegram', 'Telegram', 'A bot and a chat'],
  ['webpush', 'This device', 'Push, no app needed'],
];

export function AlertTiles() {
  const mayWrite = useMay('channels:write');
  const [chosen, setChosen] = useState<Kind | null>(null);
  const [made, setMade] = useState<Pick<Channel, 'id' | 'name'> | null>(null);
  const act = useAction();
  if (!mayWrite) return null;
  const choose = (kind: Kind): void => {
    setChosen(kind);
    setMade(null);
    act.clear();
    if (kind === 'webpush') act.run(async () => setMade({ id: await subscribeThisBrowser() }));
  };
  return (
    <section className="alert-tiles" aria-label="Where should alerts go?">
      <h2>Where should alerts go?</h2>
      <div className="tiles">
        {TILES.filter(([kind]) => kind !== 'webpush' || canSubscribe()).map(
          ([kind, title, hint]) => (
            <button
              key={kind}
              type="button"
              className="tile"
              aria-pressed={kind === chosen}
              disabled={act.isBusy}
              onClick={() => choose(kind)}
            >
              <b>
                <Logo type={kind} /> {title}
              </b>
              <span>{hint}</span>
            </button>
          ),
        )}
        <Link to={paths.notifications} className="tile">
          <b>More…</b>
          <span>Teams, PagerDuty, SMS</span>
        </Link>
      </div>
      <ErrorMessage error={act.error} />
      {made !== null ? (
        <SendTest key={made.id} channel={made} />
      ) : (
        chosen !== null &&
        chosen !== 'webpush' && (
          <ChannelForm
            key={chosen}
            stored={null}
            only={chosen}
            save={async (channel) => {
              const stored = await write('POST', '/v1/channels', new Unchecked(channel));
              setMade(stored);
            }}
          />
        )
      )}
    </section>
  );
}

function SendTest({ channel }: { readonly channel: Pick<Channel, 'id' | 'name'> }) {
  const [delivery, setDelivery] = useState<DeliveryResource | null>(null);
  const act = useAction();
  const send = async (): Promise<void> => {
    setDelivery(null);
    setDelivery(
      await write('POST', route('/v1/channels/{id}/test', { id: channel.id }), undefined),
    );
  };
  return (
    <div className="send-test">
      <Mark tone="up" label="" />{' '}
      <span>
        Channel <bdi>{displayName(channel)}</bdi> added.
      </span>
      <button type="button" className="primary" disabled={act.isBusy} onClick={() => act.run(send)}>
        {act.isBusy ? 'Sending…' : 'Send test'}
      </button>
      {delivery !== null && (
        <span role="status">
          {delivery.state === 'delivered'
            ? 'Test delivered.'
            : `Test not delivered: ${delivery.lastError ?? 'no answer yet'}`}
        </span>
      )}
      <ErrorMessage error={act.error} />
    </div>
  );
}

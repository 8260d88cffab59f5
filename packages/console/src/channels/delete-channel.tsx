/** Deletes a channel, after saying what else is sent through it. */
import { route } from '@trustmonitor/client';
import type { Channel } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { useFirstPage } from '../api/resource.ts';
import { lossesWithout } from '../recipients/consequences.ts';
import { ActionButton } from '../parts/act.tsx';
import { useMay } from '../session.tsx';

interface Props {
  readonly channel: Channel;
  readonly all: readonly Channel[];
  readonly onDeleted: () => void;
}

export function DeleteChannel({ channel, all, onDeleted }: Props) {
  const mayMailPages = useMay('pages:read') && channel.type === 'email';
  const pages = useFirstPage(mayMailPages ? '/v1/status-pages' : null).data ?? [];
  const losses = lossesWithout(channel, all, pages);
  return (
    <ActionButton
      className="danger"
      confirm={['Delete this channel? It will stop receiving alerts.', ...losses].join(' ')}
      work={() => remove(route('/v1/channels/{id}', { id: channel.id })).then(onDeleted)}
    >
      Delete
    </ActionButton>
  );
}

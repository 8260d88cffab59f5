/** Edits a stored channel without overwriting concurrent changes. */
import type { Channel } from '@trustmonitor/protocol';
import { getVersioned, putVersioned } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { LoadState } from '../parts/basics.tsx';
import { ChannelForm } from './channel-form.tsx';

interface Props {
  readonly id: string;
  readonly onSaved: () => void;
  readonly onCancel: () => void;
}

export function EditChannel({ id, onSaved, onCancel }: Props) {
  const path = `/v1/channels/${encodeURIComponent(id)}`;
  const read = useRead(`edit ${path}`, (signal) => getVersioned<Channel>(path, signal), {
    isCached: false,
  });
  if (read.data === null) return <LoadState of={read} />;
  const { value: channel, etag } = read.data;
  return (
    <ChannelForm
      stored={channel}
      save={(changed) => putVersioned(path, changed, etag).then(onSaved)}
      onCancel={onCancel}
    />
  );
}

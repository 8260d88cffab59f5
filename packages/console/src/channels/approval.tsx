/** Lets an email channel carry invitations and reset links. */
import { route } from '@trustmonitor/client';
import type { Channel } from '@trustmonitor/protocol';
import { get, getVersioned, putVersioned } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { isSame } from '../model/fields.ts';
import { ActionButton } from '../parts/act.tsx';
import { useSession } from '../session.tsx';

interface Props {
  readonly channel: Extract<Channel, { type: 'email' }>;
  readonly reload: () => void;
  /** Says nothing if it is approved. */
  readonly isBrief: boolean;
}

export function Approval({ channel, reload, isBrief }: Props) {
  const { id, host } = channel;
  const isAdmin = useSession().scopes.includes('admin');
  // Any change of the settings ends or renews the approval.
  const approval = useRead(`approval ${JSON.stringify(channel)}`, (signal) =>
    get(route('/v1/channels/{id}/approval', { id }), signal),
  );
  const approve = async (): Promise<void> => {
    const path = route('/v1/channels/{id}', { id });
    const { value, etag } = await getVersioned(path);
    if (!isSame(value, channel)) {
      reload();
      throw new Error('Someone has changed this channel. Check its settings, then approve it.');
    }
    await putVersioned(path, value, etag);
    approval.reload();
  };
  if (approval.data === null) return null;
  if (approval.data.approved) {
    return isBrief ? null : <p className="muted">Approved for invitations and reset links.</p>;
  }
  return (
    <div className="restored needs-care">
      <p className="grow">
        It sends alerts through {host}, but no invitations or reset links until an admin approves
        it.
      </p>
      {isAdmin && (
        <ActionButton
          confirm={`Anyone who reads mail at ${host} can take over accounts. Approve it?`}
          work={approve}
        >
          Approve channel
        </ActionButton>
      )}
    </div>
  );
}

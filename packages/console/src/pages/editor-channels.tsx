/** Which channels a monitor notifies: those that are checked, or those of the routing rules. */
import type { Channel } from '@trustmonitor/protocol';
import { getAll } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { asAlerts, withChannel, type Fields } from '../model/draft.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';

interface BoxesProps {
  readonly written: Fields;
  readonly onWrite: (changes: Fields) => void;
}

export function ChannelBoxes({ written, onWrite }: BoxesProps) {
  const { data } = useRead<Channel[]>('channels', (signal) =>
    getAll<Channel>('/v1/channels', 500, signal),
  );
  const alerts = asAlerts(written);
  const isMuted = Array.isArray(written['alerts']) && alerts.length === 0;
  return (
    <fieldset className="boxes">
      <legend>Notify</legend>
      {data?.length === 0 && (
        <p className="muted">
          No notification channels yet. <Link to={paths.notifications}>Add a channel</Link>
        </p>
      )}
      {data?.map(({ id, type }) => (
        <label key={id}>
          <input
            type="checkbox"
            checked={alerts.some(({ notify }) => notify === id)}
            onChange={({ target }) => onWrite({ alerts: withChannel(alerts, id, target.checked) })}
          />{' '}
          {id} <span className="muted">{type}</span>
        </label>
      ))}
      {isMuted && (
        <p className="warn">
          This monitor sends no notifications.{' '}
          <button type="button" onClick={() => onWrite({ alerts: undefined })}>
            Use routing rules
          </button>
        </p>
      )}
      {data !== null && data.length > 0 && alerts.length === 0 && !isMuted && (
        <p className="muted">None selected: routing rules decide.</p>
      )}
    </fieldset>
  );
}

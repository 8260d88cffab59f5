/** Selects whom a monitor or an SLO notifies. Without a selection, routing rules apply. */
import { useOnCallRecipients } from '../recipients/recipients.ts';
import { useAll } from '../api/resource.ts';
import { asAlerts, withChannel } from '../model/alerts.ts';
import { fieldText } from '../model/fields.ts';
import { Link } from '../navigation.tsx';
import { Fold, SwitchAt, TextAt, itemOf, type WrittenProps } from '../parts/written-fields.tsx';
import { paths } from '../routes.ts';

export function ChannelBoxes({ written, onWrite, errorAt }: WrittenProps) {
  const { data } = useAll('/v1/channels', 500);
  const alerts = asAlerts(written);
  const isMuted = Array.isArray(written['alerts']) && alerts.length === 0;
  const fault = errorAt('/alerts');
  const known = [
    ...(data ?? []).map(({ id, type }) => ({ id, name: id, type })),
    ...useOnCallRecipients().map(([id, name]) => ({ id, name, type: '' })),
  ];
  // Also those that this person cannot list, so that nobody is notified unseen.
  const others = [...new Set(alerts.map(({ notify }) => fieldText(notify)))]
    .filter((id) => data !== null && known.every((one) => one.id !== id))
    .map((id) => ({ id, name: id, type: '' }));
  const offered = [...known, ...others];
  return (
    <fieldset className="boxes">
      <legend>Notify</legend>
      {data?.length === 0 && (
        <p className="muted">
          No notification channels yet. <Link to={paths.notifications}>Add a channel</Link>
        </p>
      )}
      {offered.map(({ id, name, type }) => (
        <label key={id}>
          <input
            type="checkbox"
            checked={alerts.some(({ notify }) => notify === id)}
            onChange={({ target }) => onWrite({ alerts: withChannel(alerts, id, target.checked) })}
          />{' '}
          {name} <span className="muted">{type}</span>
        </label>
      ))}
      {isMuted && (
        <p className="warn">
          It sends no notifications.{' '}
          <button type="button" onClick={() => onWrite({ alerts: undefined })}>
            Use routing rules
          </button>
        </p>
      )}
      {data !== null && data.length > 0 && alerts.length === 0 && !isMuted && (
        <p className="muted">None selected: routing rules decide.</p>
      )}
      {fault !== null && <p className="hint faulty">{fault}</p>}
    </fieldset>
  );
}

export function Reminders(props: WrittenProps) {
  const alerts = asAlerts(props.written);
  const places = alerts.flatMap((_, i) =>
    ['after', 'remindEvery', 'onResolve'].map((name) => `/alerts/${i}/${name}`),
  );
  return (
    <Fold of={props} title="Reminders and escalation" places={places}>
      {alerts.length === 0 && (
        <p className="muted">
          The <Link to={paths.notifications}>routing rules</Link> set them. To set them for this
          monitor, select its channels above.
        </p>
      )}
      {alerts.map(({ notify }, i) => {
        const of = itemOf(props, 'alerts', i);
        return (
          <fieldset key={`${i} ${fieldText(notify)}`} className="editor-form">
            <legend>{fieldText(notify)}</legend>
            <div className="pair">
              <TextAt
                of={of}
                at="/after"
                label="Notify after"
                placeholder="at once"
                hint="such as 10m; only if nobody has acknowledged"
              />
              <TextAt
                of={of}
                at="/remindEvery"
                label="Remind every"
                placeholder="never"
                hint="such as 1h; until it is acknowledged"
              />
            </div>
            <div className="boxes">
              <SwitchAt of={of} at="/onResolve" label="Notify of the recovery" usual />
            </div>
          </fieldset>
        );
      })}
    </Fold>
  );
}

/** Selects whom a monitor or an SLO notifies, and says who that is. */
import { ESCALATION_LABEL, SILENT_LABEL, type EscalationResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { asAlerts, withRecipients } from '../model/alerts.ts';
import { changeAt, fieldText, valueAt, type Fields } from '../model/fields.ts';
import { Link } from '../navigation.tsx';
import { Checkbox, Select } from '../parts/field.tsx';
import { Picker } from '../parts/picker.tsx';
import {
  Fold,
  SwitchAt,
  TextAt,
  itemOf,
  type Choices,
  type WrittenProps,
} from '../parts/written-fields.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { recipientName, useEscalations, useRecipients } from '../recipients/recipients.ts';
import { paths } from '../routes.ts';
import { selectableOf } from './selectable.ts';

const LABEL_AT = `/labels/${ESCALATION_LABEL}`;

const SILENT_AT = `/labels/${SILENT_LABEL.name}`;

export function MonitorNotify(of: WrittenProps) {
  return <NotifySelect {...of} escalations={useEscalations()} />;
}

export function MeantSilent({ written, onWrite }: WrittenProps) {
  // With the default routing, a monitor is meant to page.
  const isOwn = Array.isArray(written['alerts']) || valueAt(written, LABEL_AT) !== undefined;
  const isSilent = valueAt(written, SILENT_AT) === SILENT_LABEL.value;
  if (!isOwn && !isSilent) return null;
  return (
    <div className="boxes">
      <Checkbox
        label="Meant to wake nobody, such as staging"
        checked={isSilent}
        onCheck={(is) => onWrite(changeAt(written, SILENT_AT, is ? SILENT_LABEL.value : undefined))}
      />
    </div>
  );
}

export function NotifySelect({
  escalations = [],
  ...of
}: WrittenProps & { readonly escalations?: readonly EscalationResource[] }) {
  const { written, onWrite, errorAt } = of;
  // An empty list means nobody, unless it is being filled.
  const [isPicking, setPicking] = useState(asAlerts(written).length > 0);
  const chosen = escalations.find(({ id }) => id === fieldText(valueAt(written, LABEL_AT)));
  const own = isPicking ? 'own' : 'nobody';
  const routed = chosen === undefined ? 'default' : `named ${chosen.id}`;
  const options: Choices = [
    ['default', 'Default escalation and routing rules'],
    ...escalations.map(({ id, name }) => [`named ${id}`, name] as const),
    ['own', 'Only the recipients that I pick'],
    ['nobody', 'Nobody'],
  ];
  const choose = (value: string): void => {
    const id = /^named (.*)/.exec(value)?.[1];
    setPicking(value === 'own');
    onWrite({
      // A label that names no escalation may serve other rules.
      ...((id ?? chosen) !== undefined && changeAt(written, LABEL_AT, id)),
      alerts: value === 'own' || value === 'nobody' ? [] : undefined,
    });
  };
  return (
    <>
      <Select<string>
        label="Notify"
        value={Array.isArray(written['alerts']) ? own : routed}
        options={options}
        onValue={choose}
        fault={errorAt(LABEL_AT)}
      />
      {isPicking && <OwnRecipients {...of} />}
    </>
  );
}

function OwnRecipients({ written, onWrite, errorAt }: WrittenProps) {
  const alerts = asAlerts(written);
  const known = useRecipients();
  const names = [...new Set(alerts.map(({ notify }) => fieldText(notify)))];
  return (
    <Picker
      label="Recipients"
      options={known}
      value={names}
      onValue={(next) => onWrite({ alerts: withRecipients(alerts, next) })}
      placeholder="rotations, people or channels"
      hint="No escalation or routing rule applies: if they do not answer, nobody else is paged."
      required
      fault={errorAt('/alerts')}
    />
  );
}

/** Compares with the stored monitor or, for a new one with its own recipients, with the routing. */
export function WhoIsPaged({
  id,
  written,
}: {
  readonly id: string | null;
  readonly written: Fields;
}) {
  const unsaved = selectableOf(id, written);
  const alerts = written['alerts'] ?? undefined;
  const routed = alerts === undefined ? null : { unsaved };
  return (
    <PagedBox
      event="An outage now"
      question={{ monitor: id ?? undefined, unsaved: { ...unsaved, alerts } }}
      before={id === null ? routed : { monitor: id }}
    >
      <p>
        <Link to={paths.onCall}>Escalations</Link> ·{' '}
        <Link to={paths.newChannel}>Add a channel</Link>
      </p>
    </PagedBox>
  );
}

export function Reminders(props: WrittenProps) {
  const alerts = asAlerts(props.written);
  const known = useRecipients();
  const places = alerts.flatMap((_, i) =>
    ['after', 'remindEvery', 'onResolve'].map((name) => `/alerts/${i}/${name}`),
  );
  return (
    <Fold of={props} title="Reminders and delays" places={places}>
      {alerts.length === 0 && (
        <p className="muted">
          The <Link to={paths.notifications}>routing rules</Link> set them. To set them for this
          monitor, pick its recipients under Notify.
        </p>
      )}
      {alerts.map(({ notify }, i) => {
        const of = itemOf(props, 'alerts', i);
        return (
          <fieldset key={`${i} ${fieldText(notify)}`} className="editor-form">
            <legend>{recipientName(known, fieldText(notify))}</legend>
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

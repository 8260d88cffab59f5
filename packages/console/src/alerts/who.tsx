/** Tries unsaved routing rules on a monitor. */
import { useState } from 'react';
import { valueAt, type Fields } from '../model/fields.ts';
import { Field, Select } from '../parts/field.tsx';
import { useMonitorSearch } from '../parts/monitor-search.tsx';
import { Preview } from '../recipients/preview.tsx';
import { ruleName } from './rule-name.ts';

const ALERTS = [
  ['down', 'is down'],
  ['partial', 'is partly down'],
  ['warning', 'has a warning'],
] as const;

interface Props {
  readonly routing: Fields;
  /** Of the stored rules, with which it compares. */
  readonly version: string;
}

export function WhoIsNotified({ routing, version }: Props) {
  const search = useMonitorSearch();
  const [chosen, setChosen] = useState('');
  const [alert, setAlert] = useState<string>('down');
  const [when, setWhen] = useState('');
  const at = Number.isNaN(Date.parse(when)) ? {} : { at: new Date(when).toISOString() };
  const offered = search.offered.map(({ monitor, name }) => [monitor, name] as const);
  const monitor = (offered.find(([id]) => id === chosen) ?? offered[0])?.[0];
  return (
    <section className="who-is-notified" aria-label="Who would be notified?">
      <h3>Who would be notified?</h3>
      {search.field}
      {monitor === undefined ? (
        search.read.data !== null && <p className="muted">No monitor to try the rules on.</p>
      ) : (
        <>
          <Select<string>
            label="If the monitor"
            value={monitor}
            options={offered}
            onValue={setChosen}
          />
          <Select<string> label="State" value={alert} options={ALERTS} onValue={setAlert} />
          <Field
            label="When"
            type="datetime-local"
            hint="Default: now"
            value={when}
            onValue={setWhen}
          />
          <Preview
            key={version}
            question={{ monitor, alert, routing, ...at }}
            before={{ monitor, alert, ...at }}
            nameRule={(rule) =>
              rule === null ? 'Set on the monitor' : ruleName(rule, valueAt(routing, rule))
            }
          />
        </>
      )}
    </section>
  );
}

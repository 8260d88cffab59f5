/** Offers the stricter judgements that are off for a monitor. */
import { route } from '@trustmonitor/client';
import {
  JUDGEMENTS,
  JUDGEMENT_NAMES,
  isStrictAbout,
  type MonitorResource,
} from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { useMay } from '../session.tsx';

export function Judgements({ monitor }: { readonly monitor: MonitorResource }) {
  const mayWrite = useMay('monitors:write', monitor);
  const off = JUDGEMENT_NAMES.filter((name) => !isStrictAbout(monitor, name));
  if (off.length === 0) return null;
  const at = route('/v1/monitors/{id}', { id: monitor.id });
  const turnOn = (name: string) =>
    write('PATCH', at, { strict: { [name]: true } }, { 'if-match': '*' }).then(reloadAll);
  return (
    <Section title="Stricter rules" aside="on for new monitors, off for this one">
      {off.map((name) => (
        <p key={name}>
          {JUDGEMENTS[name].on}{' '}
          {mayWrite && <ActionButton work={() => turnOn(name)}>Turn on {name}</ActionButton>}
        </p>
      ))}
    </Section>
  );
}

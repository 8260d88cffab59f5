/** Asks what a channel gets: whatever is routed to it, or only the outages of a client or of some monitors. */
import { isEverything, type Selector } from '@trustmonitor/protocol';
import { useClients } from '../parts/use-clients.ts';
import { fieldText } from '../model/fields.ts';
import { Select } from '../parts/field.tsx';
import { SelectorPicker } from '../parts/selector-picker.tsx';
import type { ChannelText } from './channels.ts';

/** No client's id has a colon. */
const [ROUTED, SOME] = [':routed', ':some'];

interface Props {
  /** A field that is not set has an empty text. */
  readonly text: ChannelText;
  readonly onChange: (changes: ChannelText) => void;
  readonly errorAt: (pointer: string) => string | null;
}

export function OnlyFields({ text, onChange, errorAt }: Props) {
  const clients = useClients().data ?? [];
  const only: Selector | null = typeof text['only'] === 'object' ? text['only'] : null;
  const client = fieldText(text['client']);
  const choose = (choice: string): void =>
    onChange({
      only: choice === ROUTED ? '' : (clients.find(({ id }) => id === choice)?.selector ?? {}),
      client: choice === ROUTED || choice === SOME ? '' : choice,
    });
  return (
    <div className="editor-form">
      <Select<string>
        label="Gets"
        options={[
          [ROUTED, 'Alerts and notices, as routed'],
          [SOME, 'Only the outages of some monitors'],
          ...clients.map(({ id, name }) => [id, `Only the outages of the client ${name}`] as const),
        ]}
        value={client || (only === null ? ROUTED : SOME)}
        onValue={choose}
        fault={errorAt('/only') ?? errorAt('/client')}
      />
      {only !== null && (
        <p className="muted">
          It needs no routing rule, pages nobody in your place, and gets no notices and no names of
          other monitors.
        </p>
      )}
      {only !== null && (client === '' || !isEverything(only)) && (
        <SelectorPicker value={only} onValue={(selector) => onChange({ only: selector })} />
      )}
    </div>
  );
}

/** Picks monitors by name, group or label, and says which ones match. */
import { type Selector } from '@trustmonitor/protocol';
import { useFirstMonitors, useSelected } from '../api/monitor-lookup.ts';
import { plural } from '../model/words.ts';
import { unlessEmpty, withFields, type Fields } from '../model/fields.ts';
import { Folded } from './fold.tsx';
import { Picker } from './picker.tsx';
import { MonitorPicker } from './monitor-picker.tsx';
import { useSettled } from './settled.ts';

const MAX_NAMED = 5;
const ALL = ['*', 'All monitors'] as const;

interface SelectorProps {
  readonly value: Selector;
  readonly onValue: (selector: Selector) => void;
  readonly errorAt?: (pointer: string) => string | null;
  /** Folds groups and labels away, in a form that has many other fields. */
  readonly isShort?: boolean;
  /** An empty selector is no choice yet, so every monitor is offered as one. */
  readonly isRequired?: boolean;
}

const optionsOf = (values: readonly string[]) =>
  [...new Set(values)].sort().map((one) => [one, one] as const);

/** A name may have commas. */
const readWhole = (text: string): string[] => (text.trim() === '' ? [] : [text.trim()]);

const labelTexts = (labels: Selector['labels'] = {}): string[] =>
  Object.entries(labels).map((pair) => pair.join('='));

/** A name alone stands for any value. */
function labelOf(text: string): [string, string] {
  const [name = '', ...value] = text.split('=');
  return [name.trim(), value.length === 0 ? '*' : value.join('=').trim()];
}

export function SelectorPicker({
  value,
  onValue,
  errorAt = () => null,
  isShort = false,
  isRequired = false,
}: SelectorProps) {
  const { monitors: first, groups: known } = useFirstMonitors();
  const set = (changes: Fields): void => onValue(withFields(value, changes));
  const isMissing = isRequired && Object.keys(value).length === 0;
  const placeholder = isMissing ? 'choose…' : 'any';
  const broader = (
    <>
      <Picker
        label="Groups"
        placeholder={placeholder}
        options={optionsOf(known)}
        read={readWhole}
        value={value.groups ?? []}
        onValue={(groups) => set({ groups: unlessEmpty(groups) })}
        fault={errorAt('/groups')}
      />
      <Picker
        label="Labels"
        placeholder={placeholder}
        options={optionsOf(first.flatMap(({ labels }) => labelTexts(labels)))}
        read={(text) => readWhole(text).map((one) => labelOf(one).join('='))}
        value={labelTexts(value.labels)}
        onValue={(texts) =>
          set({ labels: unlessEmpty(texts) && Object.fromEntries(texts.map(labelOf)) })
        }
        fault={errorAt('/labels')}
      />
    </>
  );
  return (
    <>
      <MonitorPicker
        label="Monitors"
        placeholder={placeholder}
        hint="Or a pattern, such as api-*"
        options={isRequired ? [ALL] : []}
        read={readWhole}
        value={value.monitors ?? []}
        onValue={(monitors) => set({ monitors: unlessEmpty(monitors) })}
        fault={errorAt('/monitors')}
      />
      {isShort ? (
        <Folded
          title="Select by group or label"
          note={[...(value.groups ?? []), ...labelTexts(value.labels)].join(', ')}
        >
          {broader}
        </Folded>
      ) : (
        broader
      )}
      {!isMissing && <Matching selector={value} />}
    </>
  );
}

export function Matching({ selector }: { readonly selector: Selector }) {
  // A picker changes the selector with each key.
  const settled = JSON.parse(useSettled(JSON.stringify(selector))) as Selector;
  const selected = useSelected(settled, MAX_NAMED);
  if (selected === null) return null;
  const { data: found, total } = selected;
  const names = found.map(({ name }) => name);
  const more = total - names.length;
  return (
    <p className={total === 0 ? 'matching hint faulty' : 'matching hint'} role="status">
      {total === 0
        ? `Matches no monitor.${Object.keys(selector).length > 1 ? ' A monitor must match each of these fields.' : ''}`
        : `Matches ${plural(total, 'monitor')}: ${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`}
    </p>
  );
}

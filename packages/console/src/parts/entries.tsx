/** Rows of a name and a value: labels, headers, and the members of a JSON object. */
import { useId, useState, type ReactNode } from 'react';
import { asFields, fieldText, isSame, type Fields } from '../model/fields.ts';

type Entry = readonly [name: string, value: unknown];

export interface ValueProps {
  readonly label: string;
  readonly value: unknown;
  readonly onValue: (value: unknown) => void;
}

interface EntriesProps {
  /** What one row is, such as "Header". */
  readonly noun: string;
  readonly value: Fields;
  readonly onValue: (value: Fields) => void;
  readonly input: (props: ValueProps, name: string) => ReactNode;
  /** The id of a list of suggested names. */
  readonly list?: string;
}

const isBlank = ([name, value]: Entry): boolean => name === '' && value === '';
const objectOf = (rows: readonly Entry[]): Fields =>
  Object.fromEntries(rows.filter((row) => !isBlank(row)));

export function Entries({ noun, value, onValue, input, list }: EntriesProps) {
  // An object has no place for a blank row, or for a name that repeats another while it is typed.
  const [typed, setTyped] = useState<readonly Entry[]>([]);
  const rows = isSame(objectOf(typed), value) ? typed : Object.entries(value);
  const set = (next: readonly Entry[]): void => {
    setTyped(next);
    onValue(objectOf(next));
  };
  const isRepeated = (name: string): boolean =>
    name !== '' && rows.filter(([other]) => other === name).length > 1;
  return (
    <>
      {rows.map(([name, one], i) => (
        <div key={i} className="entry">
          <input
            aria-label={`${noun} ${i + 1}, name`}
            placeholder="name"
            autoCapitalize="none"
            list={list}
            required={one !== ''}
            ref={(element) =>
              element?.setCustomValidity(isRepeated(name) ? 'Use each name once.' : '')
            }
            value={name}
            onChange={({ target }) => set(rows.with(i, [target.value, one]))}
          />
          {input(
            {
              label: `${noun} ${i + 1}`,
              value: one,
              onValue: (next) => set(rows.with(i, [name, next])),
            },
            name,
          )}
          <button
            type="button"
            aria-label={`Remove ${noun.toLowerCase()} ${i + 1}`}
            onClick={() => set(rows.toSpliced(i, 1))}
          >
            ×
          </button>
        </div>
      ))}
      <button type="button" onClick={() => set([...rows, ['', '']])}>
        Add {noun.toLowerCase()}
      </button>
    </>
  );
}

interface PairsProps {
  /** A plural in -s, such as "Headers". */
  readonly label: string;
  readonly value: unknown;
  /** Undefined once no row is left. */
  readonly onValue: (value: Fields | undefined) => void;
  /** The pairs to suggest. */
  readonly known?: readonly (readonly [string, string])[];
  readonly fault?: string | null;
}

/** Entries whose values are text. A stored secret is never shown. */
export function Pairs({ label, value, onValue, known = [], fault = null }: PairsProps) {
  const id = useId();
  const names = [...new Set(known.map(([name]) => name))];
  return (
    <fieldset className="entries">
      <legend>{label}</legend>
      <Entries
        noun={label.slice(0, -1)}
        list={id}
        value={asFields(value)}
        onValue={(pairs) => onValue(Object.keys(pairs).length === 0 ? undefined : pairs)}
        input={(row, name) => (
          <input
            aria-label={`${row.label}, value`}
            placeholder={'secretRef' in asFields(row.value) ? 'saved; type to replace' : 'value'}
            autoCapitalize="none"
            list={`${id}-${names.indexOf(name)}`}
            value={fieldText(row.value)}
            onChange={({ target }) => row.onValue(target.value)}
          />
        )}
      />
      <Suggestions id={id} values={names} />
      {names.map((name, i) => (
        <Suggestions
          key={name}
          id={`${id}-${i}`}
          values={known.flatMap(([one, text]) => (one === name ? text : []))}
        />
      ))}
      {fault !== null && <p className="hint faulty">{fault}</p>}
    </fieldset>
  );
}

export function Suggestions({
  id,
  values,
}: {
  readonly id: string;
  readonly values: readonly string[];
}) {
  return (
    <datalist id={id}>
      {[...new Set(values)].map((one) => (
        <option key={one} value={one} />
      ))}
    </datalist>
  );
}

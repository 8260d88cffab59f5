/** The body of a request: JSON of any depth is built from fields, and anything else is text. */
import { useState, type ReactNode } from 'react';
import { asFields, asList, fieldText, type Fields } from '../model/fields.ts';
import { Choice } from './basics.tsx';
import { Entries, type ValueProps } from './entries.tsx';

export interface ValueKind {
  readonly words: string;
  readonly initial: unknown;
  /** By default, the kind has only its initial value. */
  readonly matches?: (value: unknown) => boolean;
  readonly input?: (props: NodeProps) => ReactNode;
}

interface NodeProps extends ValueProps {
  /** They take precedence over those of JSON. */
  readonly kinds: readonly ValueKind[];
}

export const SECRET: ValueKind = {
  words: 'Secret',
  initial: { secret: '' },
  matches: (value) => /^secret(?:Ref)?$/.test(Object.keys(asFields(value)).join()),
  input: SecretValue,
};

const JSON_KINDS: readonly ValueKind[] = [
  { words: 'Text', initial: '', matches: (value) => typeof value === 'string', input: TextValue },
  {
    words: 'Number',
    initial: 0,
    matches: (value) => typeof value === 'number',
    input: NumberValue,
  },
  { words: 'True', initial: true },
  { words: 'False', initial: false },
  { words: 'Null', initial: null },
  { words: 'List', initial: [], matches: Array.isArray, input: Items },
  {
    words: 'Nested fields',
    initial: {},
    matches: () => true,
    input: (props) => (
      <div className="nested" role="group" aria-label={props.label}>
        <Members {...props} />
      </div>
    ),
  },
];

const VIEWS = [
  ['fields', 'JSON fields'],
  ['text', 'Plain text'],
] as const;

interface BodyProps extends Pick<NodeProps, 'kinds'> {
  /** Null if fields cannot express the body. */
  readonly fields: Fields | null;
  readonly onFields: (fields: Fields) => void;
  readonly fault: string | null;
  /** The input for the body as text. */
  readonly children: ReactNode;
}

export function BodyField({ fields, onFields, kinds, fault, children }: BodyProps) {
  const [view, setView] = useState<'fields' | 'text'>(fields === null ? 'text' : 'fields');
  const Root = Array.isArray(fields) ? Items : Members;
  return (
    <fieldset className="entries">
      <legend>Body</legend>
      <Choice label="Edit as" value={view} options={VIEWS} onValue={setView} />
      <div>
        {view === 'text' ? (
          children
        ) : fields === null ? (
          <p className="muted">Fields cannot show this body. Edit it as text, or empty it first.</p>
        ) : (
          <Root
            label="Body"
            value={fields}
            kinds={kinds}
            onValue={(next) => onFields(asFields(next))}
          />
        )}
      </div>
      {fault !== null && <p className="hint faulty">{fault}</p>}
    </fieldset>
  );
}

function Value(props: NodeProps) {
  const { label, value, onValue } = props;
  const kinds = [...props.kinds, ...JSON_KINDS];
  const kind = kinds.find(({ matches, initial }) => matches?.(value) ?? value === initial);
  const Input = kind?.input;
  return (
    <>
      <select
        aria-label={`${label}, content`}
        value={kind?.words}
        onChange={({ target }) => onValue(kinds[target.selectedIndex]?.initial)}
      >
        {kinds.map(({ words }) => (
          <option key={words}>{words}</option>
        ))}
      </select>
      {Input && <Input {...props} />}
    </>
  );
}

function Members({ value, onValue, kinds }: NodeProps) {
  return (
    <Entries
      noun="Field"
      value={asFields(value)}
      onValue={onValue}
      input={(row) => <Value {...row} kinds={kinds} />}
    />
  );
}

function Items({ label, value, onValue, kinds }: NodeProps) {
  const items = asList(value);
  return (
    <div className="nested" role="group" aria-label={label}>
      {items.map((item, i) => (
        <div key={i} className="entry">
          <Value
            label={`Item ${i + 1}`}
            value={item}
            kinds={kinds}
            onValue={(next) => onValue(items.with(i, next))}
          />
          <button
            type="button"
            aria-label={`Remove item ${i + 1}`}
            onClick={() => onValue(items.toSpliced(i, 1))}
          >
            ×
          </button>
        </div>
      ))}
      <button type="button" onClick={() => onValue([...items, ''])}>
        Add item
      </button>
    </div>
  );
}

/** An input would drop line breaks. */
function TextValue({ label, value, onValue }: ValueProps) {
  const text = fieldText(value);
  return (
    <textarea
      aria-label={`${label}, value`}
      className="prose"
      rows={text.split('\n').length}
      value={text}
      onChange={({ target }) => onValue(target.value)}
    />
  );
}

function NumberValue({ label, value, onValue }: ValueProps) {
  const [typed, setTyped] = useState(fieldText(value));
  return (
    <input
      aria-label={`${label}, value`}
      type="number"
      step="any"
      min={Number.MIN_SAFE_INTEGER}
      max={Number.MAX_SAFE_INTEGER}
      required
      value={Number(typed) === value ? typed : fieldText(value)}
      onChange={({ target }) => {
        setTyped(target.value);
        onValue(Number(target.value));
      }}
    />
  );
}

function SecretValue({ label, value, onValue }: ValueProps) {
  const { secret } = asFields(value);
  return (
    <input
      aria-label={`${label}, value`}
      type="password"
      autoComplete="new-password"
      placeholder={secret === undefined ? 'saved; type to replace' : ''}
      required={secret !== undefined}
      value={fieldText(secret)}
      onChange={({ target }) => onValue({ secret: target.value })}
    />
  );
}

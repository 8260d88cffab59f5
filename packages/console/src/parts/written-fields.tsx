/** Inputs that each change one place of a document in its file format. */
import { useState, type ReactNode } from 'react';
import { ApiProblem } from '../api/client.ts';
import {
  asFields,
  asList,
  changeAt,
  fieldText,
  isSame,
  unlessEmpty,
  valueAt,
  withFields,
  type Fields,
} from '../model/fields.ts';
import { Checkbox, Field, Select, TextArea } from './field.tsx';
import { Folded } from './fold.tsx';

export interface WrittenProps {
  readonly written: Fields;
  /** Called with the changed fields; `undefined` removes one. */
  readonly onWrite: (changes: Fields) => void;
  /** The server's error for a field, by its JSON pointer, or null. */
  readonly errorAt: (pointer: string) => string | null;
}

/** Finds the server's complaint about a field, or about anything inside it. */
export function faultsOf(error: Error | null): WrittenProps['errorAt'] {
  const faults = error instanceof ApiProblem ? error.fields : [];
  return (at) => faults.find(({ pointer }) => `${pointer}/`.startsWith(`${at}/`))?.detail ?? null;
}

/** The props for one item of the list `name`. */
export function itemOf(of: WrittenProps, name: string, i: number): WrittenProps {
  const list = asList(of.written[name]);
  const written = asFields(list[i]);
  return {
    written,
    onWrite: (changes) => of.onWrite({ [name]: list.with(i, withFields(written, changes)) }),
    errorAt: (pointer) => of.errorAt(`/${name}/${i}${pointer}`),
  };
}

export const writeAt = ({ written, onWrite }: WrittenProps, at: string, value: unknown): void =>
  onWrite(changeAt(written, at, value));

interface PlaceProps {
  readonly of: WrittenProps;
  readonly at: string;
  readonly label: string;
}

/** How each kind of value is shown and read. What cannot be read is left for the server to refuse. */
const SYNTAX = {
  text: { show: fieldText, read: (text: string) => text },
  number: {
    show: fieldText,
    read: (text: string) => (Number.isFinite(Number(text)) ? Number(text) : text),
  },
};

interface TextProps extends PlaceProps {
  readonly syntax?: keyof typeof SYNTAX;
  readonly hint?: ReactNode;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly list?: string;
  readonly type?: 'time';
}

/** Empty text removes the field. */
export function TextAt({ of, at, syntax = 'text', ...rest }: TextProps) {
  const { show, read } = SYNTAX[syntax];
  const parse = (text: string): unknown => (text.trim() === '' ? undefined : read(text.trim()));
  const value = valueAt(of.written, at);
  // The value has no place for a final point or space.
  const [typed, setTyped] = useState('');
  return (
    <Field
      {...rest}
      value={isSame(parse(typed), value) ? typed : show(value)}
      onValue={(text) => {
        setTyped(text);
        writeAt(of, at, parse(text));
      }}
      fault={of.errorAt(at)}
    />
  );
}

/** For PEM and queries. A stored secret is never shown, and returns when the text is emptied. */
export function LinesAt({ of, at, label, hint }: PlaceProps & { readonly hint?: string }) {
  const value = valueAt(of.written, at);
  const [stored] = useState('secretRef' in asFields(value) ? value : undefined);
  return (
    <TextArea
      label={label}
      hint={stored === undefined ? hint : 'Saved. Paste another to replace it.'}
      value={fieldText(asFields(value)['secret'] ?? value)}
      onValue={(text) => writeAt(of, at, text === '' ? stored : text)}
      fault={of.errorAt(at)}
    />
  );
}

/** A stored secret is never shown, and returns when the text is emptied. */
export function SecretAt({ of, at, label }: PlaceProps) {
  const value = valueAt(of.written, at);
  const [stored] = useState('secretRef' in asFields(value) ? value : undefined);
  return (
    <Field
      label={label}
      type="password"
      autoComplete="new-password"
      placeholder={stored === undefined ? '' : 'saved; type to replace'}
      value={fieldText(asFields(value)['secret'] ?? value)}
      onValue={(text) => writeAt(of, at, text === '' ? stored : text)}
      fault={of.errorAt(at)}
    />
  );
}

export type Choices = readonly (readonly [value: string, words: string])[];

/** A menu's choices, plus the current value. */
export const withCurrent = (choices: Choices, value: string): Choices =>
  value === '' || choices.some(([one]) => one === value) ? choices : [...choices, [value, value]];

interface SelectProps extends PlaceProps {
  readonly options: Choices;
  /** The choice that stands for an absent field. */
  readonly usual?: string;
}

export function SelectAt({ of, at, label, options, usual = '' }: SelectProps) {
  const value = fieldText(valueAt(of.written, at)) || usual;
  return (
    <Select<string>
      label={label}
      value={value}
      options={withCurrent(options, value)}
      onValue={(chosen) => writeAt(of, at, chosen === usual ? undefined : chosen)}
      fault={of.errorAt(at)}
    />
  );
}

export function SwitchAt({ of, at, label, usual }: PlaceProps & { readonly usual: boolean }) {
  const value = valueAt(of.written, at);
  return (
    <Checkbox
      label={label}
      checked={typeof value === 'boolean' ? value : usual}
      onCheck={(isOn) => writeAt(of, at, isOn === usual ? undefined : isOn)}
    />
  );
}

interface BoxesProps extends PlaceProps {
  readonly options: Choices;
  /** What it means to choose none. */
  readonly whenEmpty: string;
}

/** A list of choices. Those that are chosen and not on offer are shown too. */
export function BoxesAt({ of, at, label, options, whenEmpty }: BoxesProps) {
  const chosen = asList(valueAt(of.written, at)).map(fieldText);
  const toggle = (one: string, isOn: boolean): void =>
    writeAt(of, at, unlessEmpty(isOn ? [...chosen, one] : chosen.filter((other) => other !== one)));
  const fault = of.errorAt(at);
  return (
    <fieldset className="boxes">
      <legend>
        {label} {chosen.length === 0 && <span className="light">({whenEmpty})</span>}
      </legend>
      {chosen.reduce(withCurrent, options).map(([one, words]) => (
        <Checkbox
          key={one}
          label={words}
          checked={chosen.includes(one)}
          onCheck={(isOn) => toggle(one, isOn)}
        />
      ))}
      {fault !== null && <p className="hint faulty">{fault}</p>}
    </fieldset>
  );
}

interface FoldProps {
  readonly title: string;
  /** The places that it shows. It says if one of them is set, and opens if one is refused. */
  readonly places: readonly string[];
  readonly of: WrittenProps;
  readonly count?: number;
  readonly children: ReactNode;
}

export function Fold({ title, places, of, count, children }: FoldProps) {
  return (
    <Folded
      title={title}
      count={count}
      note={places.some((at) => valueAt(of.written, at) !== undefined) && 'customised'}
      hasFault={places.some((at) => of.errorAt(at) !== null)}
    >
      {children}
    </Folded>
  );
}

/** Picks several things by name. What is not on offer, such as a pattern or an address, can be typed. */
import { useId, useState, type KeyboardEvent } from 'react';

type Option = readonly [value: string, words: string];

interface PickerProps {
  readonly label: string;
  readonly value: readonly string[];
  readonly onValue: (value: string[]) => void;
  readonly options?: readonly Option[];
  /** Called with what is typed, for options that depend on it. */
  readonly onText?: (text: string) => void;
  /** The values that typed text stands for. By default, commas separate them. */
  readonly read?: (text: string) => string[];
  /** What it means to pick none. */
  readonly placeholder?: string;
  readonly hint?: string;
  readonly required?: boolean;
  readonly fault?: string | null;
}

const MAX_OFFERED = 50;

const splitAtCommas = (text: string): string[] =>
  text.split(',').flatMap((one) => one.trim() || []);

interface Typed {
  readonly text: string;
  /** What the text stood for, with the options of that moment. */
  readonly values: readonly string[];
  readonly picked: readonly string[];
}

/** Typed text is part of the value at once, so that saving without Enter loses nothing. */
function usePicker({ value, onValue, onText, options = [], read = splitAtCommas }: PickerProps) {
  const [typed, setTyped] = useState<Typed | null>(null);
  const valuesOf = (text: string): string[] => {
    const named = options.find(([, words]) => words === text.trim());
    return named === undefined ? read(text) : [named[0]];
  };
  // The form may have been reset since.
  const isCurrent = typed !== null && typed.values.some((one) => value.includes(one));
  const { text, picked } = isCurrent ? typed : { text: '', picked: value };
  const set = (next: readonly string[], nextText = ''): void => {
    const values = valuesOf(nextText);
    setTyped({ text: nextText, values, picked: next });
    onText?.(nextText);
    onValue([...new Set([...next, ...values])]);
  };
  const sought = text.trim().toLowerCase();
  const offered = options
    .filter(([one, words]) => !value.includes(one) && words.toLowerCase().includes(sought))
    .slice(0, MAX_OFFERED);
  const isExact = options.some(([one, words]) => [one, words].includes(text.trim()));
  const add = (option: Option | undefined): void =>
    set([...picked, ...(option === undefined ? valuesOf(text) : [option[0]])]);
  return { text, picked, offered, set, add, suggestsFirst: sought !== '' && !isExact };
}

export function Picker(props: PickerProps) {
  const { label, value, options = [], placeholder, hint, required = false, fault = null } = props;
  const id = useId();
  const { text, picked, offered, set, add, suggestsFirst } = usePicker(props);
  // Null while the list is closed; -1 until an arrow key is pressed.
  const [cursor, setCursor] = useState<number | null>(null);
  const isOpen = cursor !== null && offered.length > 0;
  const active = isOpen ? Math.max(cursor, suggestsFirst ? 0 : -1) : -1;
  const pick = (option: Option | undefined): void => {
    add(option);
    setCursor(null);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const { key, nativeEvent } = event;
    if (nativeEvent.isComposing) return;
    if (key === 'ArrowDown') setCursor(Math.min(active + 1, offered.length - 1));
    else if (key === 'ArrowUp') setCursor(Math.max(active - 1, 0));
    else if (key === 'Escape' && isOpen) setCursor(null);
    else if (key === 'Enter' && (text !== '' || active >= 0)) pick(offered[active]);
    else return;
    event.preventDefault();
  };
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <div className={options.length > 0 ? 'picker has-options' : 'picker'}>
        {picked.map((one, i) => (
          <button key={one} type="button" onClick={() => set(picked.toSpliced(i, 1), text)}>
            <span className="spoken">Remove</span>{' '}
            <bdi>{options.find(([known]) => known === one)?.[1] ?? one}</bdi>
            <span aria-hidden>×</span>
          </button>
        ))}
        <input
          id={id}
          role="combobox"
          aria-expanded={isOpen}
          aria-controls={`${id}-list`}
          aria-activedescendant={active < 0 ? undefined : `${id}-list-${active}`}
          aria-describedby={`${id}-hint`}
          aria-invalid={fault !== null}
          autoComplete="off"
          autoCapitalize="none"
          required={required && value.length === 0}
          placeholder={picked.length === 0 ? placeholder : 'add…'}
          value={text}
          onChange={({ target }) => {
            set(picked, target.value);
            setCursor(-1);
          }}
          onClick={() => setCursor(-1)}
          onBlur={() => setCursor(null)}
          onKeyDown={onKeyDown}
        />
        {isOpen && <Offers id={`${id}-list`} offered={offered} active={active} onPick={pick} />}
      </div>
      <p className={fault === null ? 'hint' : 'hint faulty'} id={`${id}-hint`}>
        {fault ?? hint}
      </p>
    </div>
  );
}

interface OffersProps {
  readonly id: string;
  readonly offered: readonly Option[];
  readonly active: number;
  readonly onPick: (option: Option) => void;
}

function reveal(item: HTMLElement | null): void {
  item?.scrollIntoView({ block: 'nearest' });
}

/** The focus stays in the input. */
function Offers({ id, offered, active, onPick }: OffersProps) {
  return (
    <ul
      id={id}
      role="listbox"
      aria-label="Choices"
      tabIndex={-1}
      onMouseDown={(event) => event.preventDefault()}
    >
      {offered.map((option, i) => (
        <li
          key={option[0]}
          id={`${id}-${i}`}
          role="option"
          aria-selected={i === active}
          ref={i === active ? reveal : undefined}
          onClick={() => onPick(option)}
        >
          <bdi>{option[1]}</bdi>
        </li>
      ))}
    </ul>
  );
}

/** What a check is aimed at, and its type. */
import { addressOf } from '../model/address.ts';
import {
  KINDS,
  ONE_OFF_KINDS,
  defaultPort,
  isPlugin,
  kindOf,
  targetField,
} from '../model/draft.ts';
import { Field, Select, TextArea } from '../parts/field.tsx';
import { Logo } from '../parts/icon.tsx';
import { bind, type PartProps } from './bind.ts';

interface AddressProps extends PartProps {
  readonly onAddress: (text: string) => void;
  /** Whether the type follows the address. */
  readonly isSuggested: boolean;
  readonly isNew: boolean;
}

/** It stays in place for a type without an address, so that the types below do not move. */
export function AddressField({ onAddress, isSuggested, isNew, ...props }: AddressProps) {
  const { type, target: text } = props.draft;
  const { target, label = '' } = kindOf(type) ?? {};
  const bound = bind(props, 'target');
  const hint = !target
    ? `A ${label.toLowerCase()} needs none here.`
    : isSuggested && text.trim() !== ''
      ? `Suggested type: ${label}.`
      : isPlugin(type)
        ? 'such as node'
        : `such as ${target.example ?? 'shop.example/health, postgres://db.example/orders or 192.0.2.7'}`;
  return (
    <Field
      label={isPlugin(type) ? 'Plugin' : 'URL or host'}
      {...bound}
      value={target ? bound.value : ''}
      onValue={onAddress}
      hint={hint}
      className="address"
      autoFocus={isNew}
      autoComplete="off"
      disabled={!target}
      required={target?.isOptional !== true}
      inputMode="url"
      autoCapitalize="none"
      spellCheck={false}
    />
  );
}

export function TypeTiles({ draft, onChange }: PartProps) {
  return (
    <fieldset className="types">
      <legend>
        Type <span className="light">{kindOf(draft.type)?.hint}</span>
      </legend>
      <div className="chips">
        {KINDS.map(([kind, title, hint]) => (
          <label key={kind} className="button chip" title={hint}>
            <input
              type="radio"
              name="type"
              checked={kind === draft.type}
              onChange={() => onChange({ type: kind })}
              aria-label={title}
            />
            <Logo type={kind} /> {title}
          </label>
        ))}
      </div>
    </fieldset>
  );
}

/** The target, with a menu for its type. */
export function Target({ draft, onChange }: PartProps) {
  return (
    <>
      <Select
        label="Type"
        value={draft.type}
        options={ONE_OFF_KINDS.map(([kind, words]) => [kind, words] as const)}
        onValue={(kind) => onChange({ type: kind })}
      />
      <Field
        label={TARGET_LABELS[targetField(draft.type) ?? 'url']}
        name={targetField(draft.type)}
        {...bind({ draft, onChange }, 'target')}
        required
      />
      <TargetDetails draft={draft} onChange={onChange} />
    </>
  );
}

const TARGET_LABELS = { url: 'URL', host: 'Host', plugin: 'Plugin' } as const;

export function TargetDetails(props: PartProps) {
  const { type, target } = props.draft;
  const port = addressOf(target).port === undefined ? defaultPort(type) : undefined;
  return (
    <>
      {isPlugin(type) && (
        <TextArea
          label="Arguments (one per line)"
          {...bind(props, 'arguments')}
          rows={3}
          hint={
            <>
              such as <code>host: db.example</code>
            </>
          }
        />
      )}
      {port !== undefined && (
        <Field
          label="Port"
          {...bind(props, 'port')}
          inputMode="numeric"
          pattern="[0-9]*"
          required={port === null}
          placeholder={port ?? ''}
        />
      )}
    </>
  );
}

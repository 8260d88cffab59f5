/** The form to add or edit a channel. */
import type { Channel, ChannelType } from '@trustmonitor/protocol';
import { useState } from 'react';
import { usePart } from '../api/resource.ts';
import type * as channelForms from '../editor/channels.ts';
import type { ChannelField, ChannelText } from '../editor/channels.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage, Loading, ReloadError } from '../parts/basics.tsx';
import { Field, Select, TextArea } from '../parts/field.tsx';

type Channels = typeof channelForms;

interface Props {
  /** Null for a new one. */
  readonly stored: Channel | null;
  /** Fixes the type of a new channel. */
  readonly only?: ChannelType;
  readonly save: (channel: unknown) => Promise<void>;
  readonly onCancel?: () => void;
}

export function ChannelForm(props: Props) {
  const { data: channels, error } = usePart(() => import('../editor/channels.ts'));
  if (error !== null) return <ReloadError error={error} />;
  if (channels === null) return <Loading />;
  return <Form {...props} channels={channels} />;
}

function Form({ stored, only, save, onCancel, channels }: Props & { readonly channels: Channels }) {
  const [id, setId] = useState<string>(only ?? '');
  const [type, setType] = useState<ChannelType>(stored?.type ?? only ?? 'webhook');
  const [text, setText] = useState<ChannelText>(
    stored === null ? {} : channels.textOfChannel(stored),
  );
  const [forgotten, setForgotten] = useState<ReadonlySet<string>>(new Set());
  const act = useAction();
  const submit = act.onSubmit(async () => {
    const before = stored === null ? null : { channel: stored, forgotten };
    const name = stored?.id ?? id;
    await save(channels.channelOf(type, name, text, before));
    setId('');
    setText({});
  });
  const forget = (name: string, isForgotten: boolean): void => {
    const others = [...forgotten].filter((other) => other !== name);
    setForgotten(new Set(isForgotten ? [...others, name] : others));
  };
  return (
    <>
      <form className="form-grid" onSubmit={submit} onInput={act.clear}>
        {stored === null && only === undefined && (
          <>
            <Select label="Type" value={type} options={channels.kinds} onChoose={setType} />
            <Field label="Name" value={id} onText={setId} required placeholder="ops" />
          </>
        )}
        {channels.fieldsOf(type).map((field) => (
          <ChannelInput
            key={`${type} ${field.name}`}
            field={field}
            value={text[field.name] ?? ''}
            onText={(value) => setText({ ...text, [field.name]: value })}
            isStored={stored !== null && field.name in stored}
            isForgotten={forgotten.has(field.name)}
            onForget={(isForgotten) => forget(field.name, isForgotten)}
          />
        ))}
        <div className="actions">
          <button type="submit" className="primary" disabled={act.isBusy}>
            {stored === null ? 'Add channel' : 'Save'}
          </button>
          {onCancel !== undefined && (
            <button type="button" onClick={onCancel}>
              Cancel
            </button>
          )}
        </div>
      </form>
      <ErrorMessage error={act.error} />
    </>
  );
}

interface InputProps {
  readonly field: ChannelField;
  readonly value: string;
  readonly onText: (text: string) => void;
  readonly isStored: boolean;
  readonly isForgotten: boolean;
  readonly onForget: (isForgotten: boolean) => void;
}

function ChannelInput({ field, value, onText, ...secret }: InputProps) {
  const { shape, isRequired, hint, options } = field;
  const label = isRequired ? field.label : `${field.label} (optional)`;
  switch (shape) {
    case 'secret':
    case 'secrets':
      return <SecretInput {...{ field, label, value, onText, ...secret }} />;
    case 'choice': {
      const choices = [['', 'Default'], ...options.map((one) => [one, one] as const)] as const;
      return <Select<string> {...{ label, value }} options={choices} onChoose={onText} />;
    }
    case 'long':
      return <TextArea {...{ label, value, onText, hint }} required={isRequired} />;
    default:
      return (
        <Field
          {...{ label, value, onText, hint }}
          required={isRequired}
          inputMode={shape === 'number' ? 'numeric' : 'text'}
          {...(field.name.toLowerCase().endsWith('url')
            ? { type: 'url', placeholder: 'https://' }
            : {})}
        />
      );
  }
}

/** Masked, and never shown after saving. */
function SecretInput({
  field: { isRequired, hint },
  label,
  value,
  onText,
  isStored,
  isForgotten,
  onForget,
}: InputProps & { readonly label: string }) {
  return (
    <div>
      <Field
        {...{ label, value, onText, hint }}
        type="password"
        autoComplete="new-password"
        required={isRequired && !isStored}
        disabled={isForgotten}
        placeholder={isStored && !isForgotten ? 'saved; type to replace' : ''}
      />
      {isStored && !isRequired && (
        <label>
          <input
            type="checkbox"
            checked={isForgotten}
            onChange={(event) => onForget(event.target.checked)}
          />{' '}
          Clear saved value
        </label>
      )}
    </div>
  );
}

/** The form to add or edit a channel, which tests the settings before it saves them. */
import type { Channel, ChannelType } from '@trustmonitor/protocol';
import { useState } from 'react';
import { Unchecked, write } from '../api/client.ts';
import { isSame } from '../model/fields.ts';
import { toggled } from '../model/sets.ts';
import { newIdOf } from '../model/new-id.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Checkbox, Field, Select, TextArea } from '../parts/field.tsx';
import { Cancel } from '../parts/form.tsx';
import { Mark } from '../parts/mark.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { faultsOf } from '../parts/written-fields.tsx';
import {
  channelOf,
  fieldsOf,
  isSecretField,
  kinds,
  textOfChannel,
  type ChannelField,
  type ChannelText,
} from './channels.ts';
import { showToast } from '../model/toast.ts';

export interface ChannelFormProps {
  /** Null for a new one. */
  readonly stored: Channel | null;
  /** The ETag of the stored one. */
  readonly version?: string;
  /** Fixes the type of a new channel. */
  readonly only?: ChannelType;
  /** A person's own channel is tested once it is saved, because other limits apply to its address. */
  readonly isPersonal?: boolean;
  readonly save: (channel: unknown) => Promise<void>;
  readonly onCancel?: () => void;
}

interface Values {
  readonly name: string;
  readonly type: ChannelType;
  /** The stored secrets to clear. */
  readonly forgotten: readonly string[];
  /** By type: one type's secret must not turn up in another's plain field. */
  readonly texts: Readonly<Record<string, ChannelText>>;
}

function useChannel({ stored, version, only, isPersonal = false }: ChannelFormProps) {
  const initial: Values = {
    name: only ?? '',
    type: stored?.type ?? only ?? 'webhook',
    forgotten: [],
    texts: stored === null ? {} : { [stored.type]: textOfChannel(stored) },
  };
  const form = useUnsaved(`channel ${JSON.stringify([stored?.id, only, isPersonal])}`, initial, {
    version: version ?? null,
    isSecret: ([part, type = '', name = '']) => part === 'texts' && isSecretField(type, name),
  });
  const { name, type, forgotten, texts } = form.values;
  const text = texts[type] ?? {};
  const id = stored?.id ?? newIdOf(name);
  const before = stored && { channel: stored, forgotten: new Set(forgotten) };
  const inputOf = (field: ChannelField) => ({
    field,
    value: text[field.name] ?? '',
    onValue: (value: string) =>
      form.change({ texts: { ...texts, [type]: { ...text, [field.name]: value } } }),
    isStored: stored !== null && field.name in stored,
    isForgotten: forgotten.includes(field.name),
    onToggleForgotten: () =>
      form.change({ forgotten: [...toggled(new Set(forgotten), field.name)] }),
  });
  return { ...form, id, inputOf, channel: () => channelOf(type, id, text, before) };
}

/** An outcome counts only while the form has the values that were tested. */
function useTest(form: ReturnType<typeof useChannel>) {
  const [last, setLast] = useState<{ of: Values; error: string | null } | null>(null);
  const test = async (): Promise<boolean> => {
    setLast(null);
    const { error } = await write('POST', '/v1/channel-tests', new Unchecked(form.channel()));
    setLast({ of: form.values, error });
    return error === null;
  };
  return { tested: last !== null && isSame(last.of, form.values) ? last : null, test };
}

export function ChannelFields(props: ChannelFormProps) {
  const { stored, only, isPersonal = false, save, onCancel } = props;
  const form = useChannel(props);
  const { name, type } = form.values;
  const act = useAction();
  const [testsFirst, setTestsFirst] = useState(!isPersonal);
  const { tested, test } = useTest(form);
  const cancel = (): void => {
    form.reset();
    onCancel?.();
  };
  const submit = act.onSubmit(async () => {
    form.requireCurrent();
    const needsTest = testsFirst && form.isChanged && tested?.error !== null;
    if (needsTest && !(await test())) return;
    await save(form.channel());
    if (needsTest) showToast(`Test delivered, and ${form.id} saved.`);
    form.reset();
  });
  const errorAt = faultsOf(act.error);
  return (
    <form className="editor-form" onSubmit={submit} onInput={act.clear}>
      {form.notice}
      <div className="form-grid">
        {stored === null && only === undefined && (
          <>
            <Select label="Type" options={kinds} {...form.field('type')} />
            <Field
              label="Name"
              {...form.field('name')}
              required
              placeholder="Ops Slack"
              hint={name.trim() === '' || name === form.id ? '' : `Saved as ${form.id}`}
              fault={errorAt('/id')}
            />
          </>
        )}
        {fieldsOf(type).map((one) => (
          <ChannelInput
            key={`${type} ${one.name}`}
            {...form.inputOf(one)}
            fault={errorAt(`/${one.name}`)}
          />
        ))}
      </div>
      {tested !== null && <Tested error={tested.error} />}
      <ErrorMessage error={act.error} />
      <div className="actions">
        <button type="submit" className="primary" disabled={act.isBusy}>
          {stored === null ? 'Add channel' : 'Save'}
        </button>
        {!isPersonal && <TestButton act={act} test={test} />}
        <Cancel onClick={onCancel && cancel} />
        {!isPersonal && (
          <Checkbox
            label="Send a test before saving"
            checked={testsFirst}
            onCheck={setTestsFirst}
          />
        )}
      </div>
    </form>
  );
}

interface TestProps {
  readonly act: ReturnType<typeof useAction>;
  readonly test: () => Promise<boolean>;
}

function TestButton({ act, test }: TestProps) {
  const work = async (): Promise<void> => {
    await test();
  };
  return (
    <button
      type="button"
      disabled={act.isBusy}
      onClick={({ currentTarget }) => {
        if (currentTarget.form?.reportValidity() === true) act.run(work);
      }}
    >
      Test channel
    </button>
  );
}

function Tested({ error }: { readonly error: string | null }) {
  return (
    <p role="status">
      <Mark tone={error === null ? 'up' : 'down'} label="" size={14} />{' '}
      {error === null ? 'Test delivered.' : `Test not delivered: ${error}.`} Nothing is saved yet.
    </p>
  );
}

interface InputProps {
  readonly field: ChannelField;
  readonly value: string;
  readonly onValue: (text: string) => void;
  readonly fault: string | null;
  readonly isStored: boolean;
  readonly isForgotten: boolean;
  readonly onToggleForgotten: () => void;
}

function ChannelInput({ field, value, onValue, ...secret }: InputProps) {
  const { fault } = secret;
  const { shape, isRequired, hint, options } = field;
  const label = isRequired ? field.label : `${field.label} (optional)`;
  switch (shape) {
    case 'secret':
    case 'secrets':
      return (
        <SecretInput field={field} label={label} value={value} onValue={onValue} {...secret} />
      );
    case 'choice': {
      const choices = [['', 'Default'], ...options.map((one) => [one, one] as const)] as const;
      return (
        <Select<string>
          label={label}
          value={value}
          options={choices}
          onValue={onValue}
          fault={fault}
        />
      );
    }
    case 'long':
      return (
        <TextArea
          label={label}
          value={value}
          onValue={onValue}
          hint={hint}
          required={isRequired}
          fault={fault}
        />
      );
    default:
      return (
        <Field
          label={label}
          value={value}
          onValue={onValue}
          hint={hint}
          required={isRequired}
          fault={fault}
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
  onValue,
  fault,
  isStored,
  isForgotten,
  onToggleForgotten,
}: InputProps & { readonly label: string }) {
  return (
    <div>
      <Field
        label={label}
        value={value}
        onValue={onValue}
        hint={hint}
        fault={fault}
        type="password"
        autoComplete="new-password"
        required={isRequired && !isStored}
        disabled={isForgotten}
        placeholder={isStored && !isForgotten ? 'saved; type to replace' : ''}
      />
      {isStored && !isRequired && (
        <Checkbox label="Clear saved value" checked={isForgotten} onCheck={onToggleForgotten} />
      )}
    </div>
  );
}

/** The form to add or edit a channel, which tests the settings before it saves them. */
import {
  displayName,
  nameBeside,
  channelKindOf,
  type Channel,
  type ChannelType,
} from '@trustmonitor/protocol';
import { type ReactNode, useState } from 'react';
import { getAll, Unchecked, write } from '../api/client.ts';
import { fieldText, isSame } from '../model/fields.ts';
import { toggled } from '../model/sets.ts';
import { readableIdOf, requireFreeName } from '../model/new-id.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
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
import { Folded } from '../parts/fold.tsx';
import { ChannelInput } from './channel-input.tsx';
import { OnlyFields } from './only-fields.tsx';
import { FIRST_TEMPLATE } from './template-body.ts';
import { WordingFields } from './wording-fields.tsx';
import { useRead } from '../api/resource.ts';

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
    name: stored?.name ?? '',
    type: stored?.type ?? only ?? (isPersonal ? 'ntfy' : 'webhook'),
    forgotten: [],
    texts:
      stored === null
        ? { template: { body: FIRST_TEMPLATE } }
        : { [stored.type]: textOfChannel(stored) },
  };
  const form = useUnsaved(`channel ${JSON.stringify([stored?.id, only, isPersonal])}`, initial, {
    version: version ?? null,
    isSecret: ([part, type = '', name = '']) => part === 'texts' && isSecretField(type, name),
  });
  const { name, type, forgotten, texts } = form.values;
  const text = texts[type] ?? {};
  const others =
    useRead(isPersonal ? null : `channels ${form.resets}`, (signal) =>
      getAll('/v1/channels', 500, signal),
    ).data ?? [];
  const id = stored?.id ?? readableIdOf(name, type, others);
  const named = { id, ...nameBeside(id, name) };
  const before = stored && { channel: stored, forgotten: new Set(forgotten) };
  const changeText = (changes: ChannelText): void =>
    form.change({ texts: { ...texts, [type]: { ...text, ...changes } } });
  const inputOf = (field: ChannelField) => ({
    field,
    value: text[field.name] ?? '',
    onValue: (value: unknown) => changeText({ [field.name]: value }),
    isStored: stored !== null && field.name in stored,
    isForgotten: forgotten.includes(field.name),
    onToggleForgotten: () =>
      form.change({ forgotten: [...toggled(new Set(forgotten), field.name)] }),
  });
  return {
    ...form,
    id,
    text,
    changeText,
    inputOf,
    named,
    others,
    channel: () => ({ ...channelOf(type, id, text, before), ...named }),
  };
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
  const { stored, isPersonal = false, save, onCancel } = props;
  const form = useChannel(props);
  const act = useAction();
  const [testsFirst, setTestsFirst] = useState(!isPersonal);
  const { tested, test } = useTest(form);
  const cancel = (): void => {
    form.reset();
    onCancel?.();
  };
  const store = async (mayTest: boolean): Promise<void> => {
    form.requireCurrent();
    if (form.named.name !== stored?.name) requireFreeName(form.named, form.others);
    // An empty selector matches every client's monitors.
    const wasOpen = isSame(stored?.only, {}) && !stored?.client;
    if (isSame(form.text['only'], {}) && !form.text['client'] && !wasOpen)
      throw new Error('Choose the monitors, groups or labels that this channel is limited to.');
    const needsTest = mayTest && form.isChanged && tested?.error !== null;
    if (needsTest && !(await test())) return;
    await save(form.channel());
    if (needsTest) showToast(`Test delivered, and ${displayName(form.named)} saved.`);
    form.reset();
  };
  return (
    <form
      className="editor-form"
      onSubmit={act.onSubmit(() => store(testsFirst))}
      onInput={act.clear}
    >
      {form.notice}
      <Inputs {...props} key={form.resets} form={form} errorAt={faultsOf(act.error)}>
        {!isPersonal && (
          <Checkbox
            label="Send a test before saving"
            checked={testsFirst}
            onCheck={setTestsFirst}
          />
        )}
      </Inputs>
      {tested !== null && <Tested error={tested.error} />}
      <ErrorMessage error={act.error} />
      <div className="actions">
        <button type="submit" className="primary" disabled={act.isBusy}>
          {stored !== null ? 'Save' : isPersonal ? 'Test and add' : 'Add channel'}
        </button>
        {!isPersonal && <TestButton act={act} test={test} />}
        {tested !== null && tested.error !== null && (
          <button type="button" disabled={act.isBusy} onClick={() => act.run(() => store(false))}>
            Save anyway
          </button>
        )}
        <Cancel onClick={onCancel && cancel} />
      </div>
    </form>
  );
}

interface InputsProps extends ChannelFormProps {
  readonly form: ReturnType<typeof useChannel>;
  readonly errorAt: ReturnType<typeof faultsOf>;
  /** Further folded options. */
  readonly children: ReactNode;
}

/** With the type and the name, a form opens with at most seven fields. */
const MAX_BESIDE_NAME = 5;

function placeFields({ stored, only, isPersonal = false, form }: InputsProps) {
  const { type } = form.values;
  const basics = fieldsOf(type, {}).filter(({ isBasic }) => isBasic).length;
  const fields = fieldsOf(type, form.text).filter(
    // The client is chosen with the monitors.
    ({ name, shape }) =>
      name !== 'client' && (!isPersonal || (shape !== 'agents' && shape !== 'monitors')),
  );
  // What it gets is asked last, where there is room. A form for one type is a first step, and asks the least.
  const asksMonitors =
    (only === undefined && basics < MAX_BESIDE_NAME) || stored?.only !== undefined;
  const shown = [
    ...fields.filter(({ isBasic }) => isBasic),
    ...fields.filter(({ shape }) => shape === 'monitors' && asksMonitors),
  ];
  const folded = fields.filter((one) => !shown.includes(one));
  return { shown, folded, isNameFolded: stored !== null || basics > MAX_BESIDE_NAME };
}

function Inputs(props: InputsProps) {
  const { stored, only, isPersonal = false, form, errorAt, children } = props;
  const { name, type } = form.values;
  const { shown, folded, isNameFolded } = placeFields(props);
  const wording = folded.filter(({ shape }) => shape === 'wording').map(form.inputOf)[0];
  const asksType = stored === null && only === undefined;
  const types = kinds.filter(([one]) => !isPersonal || channelKindOf(one).traits.canBePersonal);
  const input = (one: ChannelField) =>
    one.shape === 'monitors' ? (
      <OnlyFields key={one.name} text={form.text} onChange={form.changeText} errorAt={errorAt} />
    ) : (
      <ChannelInput
        key={`${type} ${one.name}`}
        {...form.inputOf(one)}
        fault={errorAt(`/${one.name}`)}
      />
    );
  const nameField = (asksType || stored !== null) && !isPersonal && (
    <Field
      label="Name"
      {...form.field('name')}
      placeholder={form.id}
      hint={name.trim() === '' || name === form.id ? '' : `Files and commands call it ${form.id}`}
      maxLength={100}
      fault={errorAt('/id') ?? errorAt('/name')}
    />
  );
  return (
    <>
      <div className="form-grid channel-fields">
        {asksType && (
          <div className="pair">
            <Select label="Type" options={types} {...form.field('type')} />
            {!isNameFolded && nameField}
          </div>
        )}
        {shown.map(input)}
      </div>
      <Folded
        title={
          nameField && isNameFolded && stored === null ? 'Name and more options' : 'More options'
        }
        note={
          folded.map(form.inputOf).some(({ value, isStored }) => isStored || value !== '') &&
          'customised'
        }
        hasFault={folded.some((one) => errorAt(`/${one.name}`) !== null)}
      >
        <div className="form-grid channel-fields">
          {isNameFolded && nameField}
          {folded.map(input)}
        </div>
        {wording && (
          <WordingFields
            key={type}
            value={wording.value}
            onValue={wording.onValue}
            errorAt={errorAt}
            channel={{
              timezone: fieldText(form.text['timezone']),
              hasText: !channelKindOf(type).traits.isPhone,
              isLimited: typeof form.text['only'] === 'object',
            }}
          />
        )}
        {children}
      </Folded>
    </>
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

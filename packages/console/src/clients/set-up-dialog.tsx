/** Gives a client a channel, a status page and a monthly report, in one transaction. */
import { useState, type ReactNode } from 'react';
import { Unchecked, write } from '../api/client.ts';
import { useClients } from '../parts/use-clients.ts';
import { reloadAll } from '../api/resource.ts';
import { ChannelInput } from '../channels/channel-input.tsx';
import { fieldsOf, isSecretField, kinds } from '../channels/channels.ts';
import { isSelectableGroup } from '../model/selector.ts';
import { toggled } from '../model/sets.ts';
import { showToast } from '../model/toast.ts';
import { Link } from '../navigation.tsx';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Dialog } from '../parts/dialog.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Cancel, type Bind } from '../parts/form.tsx';
import { Picker } from '../parts/picker.tsx';
import { faultsOf } from '../parts/written-fields.tsx';
import { paths } from '../routes.ts';
import type { Parts } from './client-parts.ts';
import { ClientPreview } from './client-preview.tsx';
import { nameOf, planSetUp, type Part, type SetUp, type Target } from './set-up-plan.ts';
import { useUnsaved } from '../parts/unsaved.tsx';
import { useChannelNames } from '../recipients/recipients.ts';

interface Props {
  readonly target: Target;
  readonly parts: Parts;
  /** The parts that the client does not have yet. */
  readonly missing: readonly Part[];
  readonly onClose: () => void;
}

export function SetUpDialog(props: Props) {
  const { target, onClose } = props;
  const title = (
    <>
      Set up <bdi>{nameOf(target)}</bdi> as a client
    </>
  );
  if ('client' in target || isSelectableGroup(target.group)) {
    return (
      <Dialog title={title} className="client-setup" onClose={onClose}>
        <SetUpForm {...props} />
      </Dialog>
    );
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <div className="editor-form">
        <p>
          Rename this group first. A * in its name matches any text, so this client could see the
          monitors of other groups.
        </p>
        <Cancel onClick={onClose} />
      </div>
    </Dialog>
  );
}

type Plan = ReturnType<typeof planSetUp>;

/** Sends the test only once the server has accepted the whole plan, so that a typo elsewhere sends none. */
async function apply(plan: Plan, testsFirst: boolean): Promise<void> {
  const { resources = [] } = await write('POST', '/v1/plan', new Unchecked(plan));
  const taken = resources.find(({ action }) => action !== 'create');
  if (taken !== undefined) {
    reloadAll();
    throw new Error(`Nothing is saved, because ${taken.id} was created meanwhile. Try again.`);
  }
  const [channel] = plan.channels ?? [];
  if (testsFirst && channel !== undefined) {
    const { error } = await write('POST', '/v1/channel-tests', new Unchecked(channel));
    if (error !== null) throw new Error(`Test not delivered: ${error}. Nothing is saved.`);
  }
  await write('POST', '/v1/apply', new Unchecked(plan));
}

function useSetUp({ target, parts, missing }: Props) {
  const channels = parts.channels ?? [];
  const clients = [useClients().data, useClients({ removed: true }).data];
  // A client's own mail server must not carry the reports of others.
  const mailers = channels
    .filter(({ type, only }) => type === 'email' && only === undefined)
    .map(({ id }) => id);
  const possible = missing.filter((part) => part !== 'report' || mailers.length > 0);
  const initial: SetUp = {
    chosen: possible,
    type: 'slack',
    texts: {},
    title: nameOf(target).slice(0, 100),
    mailer: mailers[0] ?? '',
    recipients: [],
  };
  const form = useUnsaved(`set-up of ${nameOf(target)}`, initial, {
    isSecret: ([part, type = '', name = '']) => part === 'texts' && isSecretField(type, name),
  });
  const { values } = form;
  const chosen = possible.filter((part) => values.chosen.includes(part));
  const existing = {
    channel: channels,
    page: parts.pages ?? [],
    report: parts.slas ?? [],
    client: clients.flatMap((some) => some ?? []),
  };
  const plan = planSetUp(target, { ...values, chosen }, existing);
  return { form, mailers, possible, chosen, plan };
}

function SetUpForm(props: Props) {
  const { target, missing } = props;
  const { form, mailers, possible, chosen, plan } = useSetUp(props);
  const { values, field } = form;
  const onClose = form.discardAnd(props.onClose);
  const [testsFirst, setTestsFirst] = useState(true);
  const act = useAction();
  const errorAt = faultsOf(act.error);
  const submit = async (): Promise<void> => {
    await apply(plan, testsFirst);
    reloadAll();
    onClose();
    showToast(`Set up ${nameOf(target)}.`);
  };
  const choice = (part: Part) => ({
    isOffered: possible.includes(part),
    isChosen: chosen.includes(part),
    onToggle: () => field('chosen').onValue([...toggled(new Set(chosen), part)]),
  });
  return (
    <div>
      <form
        key={form.resets}
        className="editor-form"
        onSubmit={act.onSubmit(submit)}
        onInput={act.clear}
      >
        {form.notice}
        <PartFields label="Notify them of outages" {...choice('channel')}>
          <ChannelFields field={field} errorAt={errorAt} />
          <Checkbox
            label="Send a test before saving"
            checked={testsFirst}
            onCheck={setTestsFirst}
          />
        </PartFields>
        <PartFields label="Publish a status page" {...choice('page')}>
          <Field
            label="Title"
            {...field('title')}
            required
            maxLength={100}
            hint="Anyone with its link can open it. The link cannot be guessed."
            fault={errorAt('/statusPages')}
          />
        </PartFields>
        <PartFields label="Email a report every month" {...choice('report')}>
          <ReportFields field={field} errorAt={errorAt} mailers={mailers} />
        </PartFields>
        {missing.length > possible.length && (
          <p className="warn">
            A monthly report needs your mail server. First{' '}
            <Link to={paths.newChannel}>add an email channel</Link>, or set the report up later.
          </p>
        )}
        <ErrorMessage error={act.error} />
        <div className="actions">
          <button type="submit" className="primary" disabled={act.isBusy || chosen.length === 0}>
            Save client
          </button>
          <Cancel onClick={onClose} />
        </div>
      </form>
      <ClientPreview target={target} title={values.title} chosen={chosen} />
    </div>
  );
}

interface PartProps {
  readonly label: string;
  readonly isOffered: boolean;
  readonly isChosen: boolean;
  readonly onToggle: () => void;
  readonly children: ReactNode;
}

function PartFields({ label, isOffered, isChosen, onToggle, children }: PartProps) {
  if (!isOffered) return null;
  return (
    <fieldset className="editor-form">
      <legend>
        <Checkbox label={label} checked={isChosen} onCheck={onToggle} />
      </legend>
      {isChosen && children}
    </fieldset>
  );
}

interface FieldsProps {
  readonly field: Bind<SetUp>;
  readonly errorAt: ReturnType<typeof faultsOf>;
}

const ignore = (): void => undefined;

/** Only the basic fields. The channel's own form has the rest. */
function ChannelFields({ field, errorAt }: FieldsProps) {
  const [{ value: type }, texts] = [field('type'), field('texts')];
  const text = texts.value[type] ?? {};
  return (
    <>
      <Select label="Type" options={kinds} {...field('type')} />
      {fieldsOf(type, text)
        .filter(({ isBasic }) => isBasic)
        .map((one) => (
          <ChannelInput
            key={`${type} ${one.name}`}
            field={one}
            value={text[one.name] ?? ''}
            onValue={(value) =>
              texts.onValue({ ...texts.value, [type]: { ...text, [one.name]: value } })
            }
            fault={errorAt(`/channels/0/${one.name}`)}
            isStored={false}
            isForgotten={false}
            onToggleForgotten={ignore}
          />
        ))}
    </>
  );
}

function ReportFields({
  field,
  errorAt,
  mailers,
}: FieldsProps & { readonly mailers: readonly string[] }) {
  const channelName = useChannelNames();
  return (
    <>
      <Picker
        label="Recipients"
        placeholder="owner@example.com"
        hint="Each gets a PDF. Its evidence shows the monitors’ addresses and your regions."
        required
        {...field('recipients')}
        fault={errorAt('/slas/0/email/to')}
      />
      {mailers.length > 1 && (
        <Select
          label="Email channel"
          options={mailers.map((id) => [id, channelName(id)])}
          {...field('mailer')}
        />
      )}
    </>
  );
}

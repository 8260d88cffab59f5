/** Edits the name and the steps of one escalation, and leaves the rest of the routing as it is. */
import {
  ESCALATION_LABEL,
  escalationIdOf,
  newIdOf,
  type RoutingInput,
} from '@trustmonitor/protocol';
import { fieldText, withFields, type Fields } from '../model/fields.ts';
import { showToast } from '../model/toast.ts';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { TextAt } from '../parts/written-fields.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { useRoutedRecipients } from '../recipients/recipients.ts';
import { RepeatFields, StepFields } from '../recipients/steps.tsx';

export interface EscalationProps {
  readonly spec: RoutingInput;
  /** `spec` itself for the default, one of its rules, or null for a new one. */
  readonly rule: RoutingInput | null;
  /** Those that have chosen it. */
  readonly monitors: readonly string[];
  readonly save: (routing: Fields) => Promise<void>;
}

/** Asks about one of its monitors, or else about an imagined one. */
export function questionFor(id: string | null, [monitor]: readonly string[]): Fields {
  const labels = id === null ? {} : { [ESCALATION_LABEL]: id };
  return monitor !== undefined
    ? { monitor }
    : { unsaved: { id: '', name: '', group: null, labels } };
}

export function EscalationForm(props: EscalationProps & { readonly onDone: () => void }) {
  const { spec, rule, monitors, save, onDone } = props;
  const { name, notify, escalate, repeat }: RoutingInput =
    rule === null ? {} : { ...spec, ...rule };
  const initial: Fields = { name, notify, escalate, repeat: repeat?.times ? repeat : undefined };
  const form = useUnsaved(
    `escalation ${rule === null ? 'new' : `of ${escalationIdOf(rule)}`}`,
    { written: initial },
    { version: JSON.stringify(initial) },
  );
  const { written } = form.values;
  const of = {
    written,
    onWrite: (changes: Fields) => form.change({ written: withFields(written, changes) }),
    errorAt: () => null,
  };
  const id = rule === null ? freeId(spec, fieldText(written['name'])) : escalationIdOf(rule);
  const routing = withEscalation(props, id, written);
  const question = questionFor(id, monitors);
  const close = (): void => {
    form.reset();
    onDone();
  };
  const submit = async (): Promise<void> => {
    form.requireCurrent();
    if (rule !== spec && spec.routes?.some((one) => one !== rule && one.name === written['name'])) {
      throw new Error('An escalation with this name exists. Choose another name.');
    }
    await save(routing);
    showToast('Escalation saved.');
    close();
  };
  return (
    <ActionForm className="opened editor-form" work={submit}>
      {form.notice}
      {rule !== spec && (
        <TextAt of={of} at="/name" label="Name" placeholder="Database team" required />
      )}
      <StepFields
        of={of}
        recipients={useRoutedRecipients()}
        whenEmpty={rule === spec ? 'all shared channels' : undefined}
      />
      <RepeatFields of={of} whenUnset="Never" />
      {(rule === spec || written['notify'] !== undefined) && (
        <PagedBox
          event="An outage now"
          question={{ ...question, routing }}
          before={rule && question}
        />
      )}
      <div className="actions">
        <Submit>{rule === null ? 'Create escalation' : 'Save changes'}</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}

/** A renamed escalation keeps its id, and so its monitors. */
function freeId({ routes = [] }: RoutingInput, name: string): string {
  const taken = routes.map(({ match }) => match?.labels?.[ESCALATION_LABEL]);
  const base = newIdOf(name) || 'new';
  let id = base;
  for (let n = 2; taken.includes(id); n++) id = `${base}-${n}`;
  return id;
}

/** A new one goes first, because the first matching rule wins. It inherits neither steps nor repeats. */
function withEscalation(
  { spec, rule }: EscalationProps,
  id: string | null,
  { name, notify, escalate, repeat }: Fields,
): Fields {
  if (rule === spec) return { ...spec, notify, escalate, repeat };
  const match = { labels: { [ESCALATION_LABEL]: id } };
  const steps = {
    notify,
    escalate: escalate ?? [],
    repeat: repeat ?? (spec.repeat && { times: 0 }),
  };
  const next = { ...rule, name: name ?? id, match, ...steps };
  const { routes = [] } = spec;
  return {
    ...spec,
    routes: rule === null ? [next, ...routes] : routes.map((one) => (one === rule ? next : one)),
  };
}

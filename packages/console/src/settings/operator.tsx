/** The name and logo under which reports, evidence, mail and status pages are sent. */
import type { Operator } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { showToast } from '../model/toast.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { useIsLimited, useMay } from '../session.tsx';
import { LogoField } from '../status-pages/logo.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';

export function OperatorSection() {
  const read = useResource('/v1/operator');
  return (
    <Section title="Your organisation">
      <p className="muted">
        Reports, evidence, emails and the foot of every status page name it as the sender.
      </p>
      <LoadState of={read} />
      {read.data !== null && (
        <OperatorForm key={JSON.stringify(read.data)} stored={read.data} onSaved={read.reload} />
      )}
    </Section>
  );
}

function OperatorForm({
  stored,
  onSaved,
}: {
  readonly stored: Operator;
  readonly onSaved: () => void;
}) {
  const [isAdmin, isLimited] = [useMay('admin'), useIsLimited()];
  const form = useUnsaved('organisation', { name: stored.name ?? '', logo: stored.logo });
  const { name, logo } = form.values;
  if (!isAdmin || isLimited)
    return (
      <p>
        {stored.name === undefined ? (
          'An admin can set its name and logo.'
        ) : (
          <bdi>{stored.name}</bdi>
        )}
      </p>
    );
  const save = async (): Promise<void> => {
    await write('PUT', '/v1/operator', {
      ...(name.trim() !== '' && { name: name.trim() }),
      ...(logo !== undefined && { logo }),
    });
    showToast('Organisation saved.');
    form.reset();
    onSaved();
  };
  return (
    <ActionForm work={save}>
      {form.notice}
      <div className="form-row operator-fields">
        <Field
          label="Organisation"
          maxLength={100}
          required={logo !== undefined}
          {...form.field('name')}
        />
        <LogoField label="Logo" logo={logo} onChange={form.field('logo').onValue} />
      </div>
      <div className="actions">
        <Submit>Save organisation</Submit>
      </div>
    </ActionForm>
  );
}

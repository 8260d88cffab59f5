/** Adds a region, where the server holds the root key. */
import { nameBeside, needsDigest, newIdOf, type RootKeyState } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { Field } from '../parts/field.tsx';
import { useFields } from '../parts/form.tsx';
import { AccessFields, PlannedChange, writeAccess } from './region-plan.tsx';

interface Props {
  readonly rootKey: RootKeyState;
  readonly onAdded: (region: string) => Promise<void>;
}

/** The key ring holds these, and takes no other script. */
const LATIN = {
  pattern: String.raw`(?=.*[\p{sc=Latin}\d])[\p{sc=Latin}\p{M}\p{P}\d ]+`,
  title: 'Use Latin letters and digits.',
};

export function AddRegion({ rootKey, onAdded }: Props) {
  const { values, field, reset } = useFields({
    name: '',
    id: '',
    group: '',
    kind: 'public',
    team: '',
  });
  if (rootKey === 'offline') {
    return (
      <p className="muted">
        To add a region, run <code>trustmonitor regions add NAME --root-key FILE</code> on the
        server. Add <code>--private</code> for one that checks only the monitors that name it.
      </p>
    );
  }
  const asksId = values.name.trim() !== '' && needsDigest(values.name);
  const region = newIdOf(asksId ? values.id : values.name);
  const named = nameBeside(region, values.name);
  const group = values.group.trim() && newIdOf(values.group);
  const wanted = { ...(group !== '' && { group }), ...writeAccess(values) };
  return (
    <PlannedChange
      region={region}
      change={{ action: 'add', ...wanted }}
      labels={['Add region', `Add ${named.name ?? region}`]}
      apply={async (signing) => {
        await write('POST', '/v1/regions', { id: region, ...named, ...wanted, ...signing });
        reset();
        await onAdded(region);
      }}
    >
      <Field label="New region" placeholder="eu-west" required maxLength={100} {...field('name')} />
      {asksId && (
        <Field
          label="ID"
          placeholder="tokyo"
          hint="in Latin letters, for checks and evidence"
          required
          {...LATIN}
          {...field('id')}
        />
      )}
      <Field
        label="Voting group"
        placeholder="hetzner"
        hint="such as the hosting company: its regions share a vote"
        {...LATIN}
        {...field('group')}
      />
      <AccessFields field={field} />
    </PlannedChange>
  );
}

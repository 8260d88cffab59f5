/** Adds a region, where the server holds the root key. */
import { slugOf, type RootKeyState } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { Field } from '../parts/field.tsx';
import { useFields } from '../parts/form.tsx';
import { AccessFields, PlannedChange, writeAccess } from './region-plan.tsx';

interface Props {
  readonly rootKey: RootKeyState;
  readonly onAdded: (region: string) => Promise<void>;
}

export function AddRegion({ rootKey, onAdded }: Props) {
  const { values, field, reset } = useFields({ region: '', group: '', kind: 'public', team: '' });
  if (rootKey === 'offline') {
    return (
      <p className="muted">
        To add a region, run <code>trustmonitor regions add NAME --root-key FILE</code> on the
        server. Add <code>--private</code> for one that checks only the monitors that name it.
      </p>
    );
  }
  const region = slugOf(values.region);
  const group = values.group.trim() && slugOf(values.group);
  const wanted = { ...(group !== '' && { group }), ...writeAccess(values) };
  return (
    <PlannedChange
      region={region}
      change={{ action: 'add', ...wanted }}
      labels={['Add region', `Add ${region}`]}
      apply={async (signing) => {
        await write('POST', '/v1/regions', { id: region, ...wanted, ...signing });
        reset();
        await onAdded(region);
      }}
    >
      <Field label="New region" placeholder="eu-west" required {...field('region')} />
      <Field
        label="Voting group"
        placeholder="hetzner"
        hint="such as the hosting company: its regions share a vote"
        {...field('group')}
      />
      <AccessFields field={field} />
    </PlannedChange>
  );
}

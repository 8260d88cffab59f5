/** What can be changed about one region. */
import { nameBeside } from '@trustmonitor/protocol';
import { route } from '@trustmonitor/client';
import { write, CONFIRMED } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { Field } from '../parts/field.tsx';
import { ActionForm, Submit, useFields } from '../parts/form.tsx';
import { useMay } from '../session.tsx';
import { RegionDrain } from './drain.tsx';
import { RegionPlace, type RegionProps } from './region-place.tsx';
import { AccessFields, PlannedChange, writeAccess } from './region-plan.tsx';

export function RegionSettings({ region, reload }: RegionProps) {
  const mayChange = useMay('keys:write');
  return (
    <>
      <RegionDrain region={region} reload={reload} />
      <RegionPlace region={region} reload={reload} />
      {mayChange && <RegionName region={region} reload={reload} />}
      {mayChange && <RegionAccess region={region} reload={reload} />}
      {mayChange && <RegionRemoval region={region} />}
    </>
  );
}

function RegionName({ region: { region, name = '' }, reload }: RegionProps) {
  const { values, field } = useFields({ name });
  const at = route('/v1/regions/{region}', { region });
  const save = () =>
    write('PATCH', at, { name: nameBeside(region, values.name).name ?? null }).then(reload);
  return (
    <details className="region-place">
      <summary>Rename</summary>
      <ActionForm className="form-row" work={save} hasErrorBelow>
        <Field label="Name" maxLength={100} hint={`Its ID stays ${region}`} {...field('name')} />
        <Submit className="">Save name</Submit>
      </ActionForm>
    </details>
  );
}

function RegionAccess({ region: { region, private: isPrivate, team = '' }, reload }: RegionProps) {
  const { values, field } = useFields({ kind: isPrivate === true ? 'private' : 'public', team });
  const access = writeAccess(values);
  const at = route('/v1/regions/{region}', { region });
  return (
    <details className="region-place">
      <summary>{isPrivate === true ? 'Change team, or make public' : 'Make private'}</summary>
      <PlannedChange
        region={region}
        change={{ action: 'change', ...access }}
        labels={['Review changes', 'Save changes']}
        apply={(signing) => write('PATCH', at, { ...access, ...signing }).then(reload)}
      >
        <AccessFields field={field} />
      </PlannedChange>
    </details>
  );
}

function RegionRemoval({ region: { region } }: Pick<RegionProps, 'region'>) {
  const at = route('/v1/regions/{region}/remove', { region });
  return (
    <details className="region-place">
      <summary>Remove region</summary>
      <PlannedChange
        region={region}
        change={{ action: 'remove' }}
        labels={['Review removal', `Remove ${region}`]}
        apply={(signing) => write('POST', at, signing, CONFIRMED).then(reloadAll)}
      />
    </details>
  );
}

/** Makes one group of the incidents and groups that a person selects. */
import { route } from '@trustmonitor/client';
import type { IncidentResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { groupKey, nameGroup } from '../model/incident-group.ts';
import { shortReason } from '../model/reason.ts';
import { showToast } from '../model/toast.ts';
import { navigate, setQuery } from '../navigation.tsx';
import { Checkbox } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';

interface MergeProps {
  /** One of each group. */
  readonly incidents: readonly IncidentResource[];
  /** The id of a group that is selected at first. */
  readonly group: string;
}

export function MergeForm({ incidents, group }: MergeProps) {
  const [chosen, setChosen] = useState([`group ${group}`]);
  const merge = async (): Promise<void> => {
    const [id, ...others] = incidents
      .filter((one) => chosen.includes(groupKey(one)))
      .map((one) => one.id)
      .toReversed();
    if (id === undefined || others.length === 0) throw new Error('Select at least two incidents.');
    await write('POST', route('/v1/incidents/{id}/merge', { id }), { incidents: others });
    showToast('Incidents merged.');
    navigate(paths.group(id));
  };
  return (
    <ActionForm className="note-form" work={merge}>
      <p>
        Select the incidents that have one cause. They will share their acknowledgement, their
        status updates and one entry on status pages.
      </p>
      <div className="actions">
        <Submit>Merge selected</Submit>
        <button
          type="button"
          onClick={() => setChosen(incidents.filter(({ state }) => state === 'open').map(groupKey))}
        >
          Select all open
        </button>
        <Cancel onClick={() => setQuery({ merge: null })} />
      </div>
      <ul className="rows">
        {incidents.map((one) => (
          <li key={groupKey(one)} className="boxes">
            <Checkbox
              label={
                <span>
                  <b>
                    <bdi>{nameGroup(one)}</bdi>
                  </b>{' '}
                  · {shortReason(one.reason)} · <Moment at={one.beganAt} /> ({one.state})
                </span>
              }
              checked={chosen.includes(groupKey(one))}
              onCheck={(isOn) =>
                setChosen(
                  isOn ? [...chosen, groupKey(one)] : chosen.filter((key) => key !== groupKey(one)),
                )
              }
            />
          </li>
        ))}
      </ul>
    </ActionForm>
  );
}

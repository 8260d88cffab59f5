/** Teams: which monitors and channels each has. */
import { route } from '@trustmonitor/client';
import { slugOf, type TeamResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { useAll, type Resource } from '../api/resource.ts';
import { namesOf } from '../model/selector.ts';
import { plural } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, Section } from '../parts/basics.tsx';
import { Checkbox, Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { useMay } from '../session.tsx';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { SelectorPicker } from '../parts/selector-picker.tsx';
import { useChannelNames } from '../recipients/recipients.ts';

export function Teams({ teams }: { readonly teams: Resource<{ data: TeamResource[] }> }) {
  const isAdmin = useMay('admin');
  const channelName = useChannelNames();
  const [edited, setEdited] = useState<TeamResource | 'new' | null>(null);
  const all = teams.data?.data ?? [];
  const nameOf = useNamesOf(all.flatMap(({ selector }) => selector.monitors ?? []));
  const close = (): void => {
    setEdited(null);
    teams.reload();
  };
  const add = (
    <button type="button" onClick={() => setEdited('new')}>
      Add team
    </button>
  );
  return (
    <Section title="Teams" aside={isAdmin && add}>
      <LoadState of={teams} />
      {all.length === 0 && (
        <p className="muted">
          No teams yet. A team limits a role to the monitors of a group or a label.
        </p>
      )}
      <ul className="rows people">
        {all.map((team) => (
          <li key={team.id}>
            <div className="grow">
              <b>
                <bdi>{team.name}</bdi>
              </b>
              <p className="muted">
                {plural(team.monitors, 'monitor')}: {namesOf(team.selector, nameOf)}
                {team.statusPages?.map((id) => ` · status page ${id}`)}
                {team.channels.length > 0 &&
                  ` · notifies ${team.channels.map(channelName).join(', ')}`}
              </p>
            </div>
            {isAdmin && (
              <div className="actions">
                <button
                  type="button"
                  aria-label={`Edit ${team.name}`}
                  onClick={() => setEdited(team)}
                >
                  Edit
                </button>
                <ActionButton
                  className="danger"
                  work={() => remove(route('/v1/teams/{id}', { id: team.id })).then(close)}
                >
                  Delete
                </ActionButton>
              </div>
            )}
            {edited !== 'new' && edited?.id === team.id && (
              <TeamForm team={team} all={all} onDone={close} />
            )}
          </li>
        ))}
      </ul>
      {edited === 'new' && <TeamForm team={null} all={all} onDone={close} />}
    </Section>
  );
}

interface FormProps {
  readonly team: TeamResource | null;
  readonly all: readonly TeamResource[];
  readonly onDone: () => void;
}

function TeamForm({ team, all, onDone }: FormProps) {
  const initial = {
    name: team?.name ?? '',
    selector: team?.selector ?? {},
    channels: team?.channels ?? [],
  };
  const form = useUnsaved(`team ${team?.id ?? ''}`, initial, {
    version: team && JSON.stringify(initial),
  });
  const { values, field } = form;
  const { value: channels, onValue: setChannels } = field('channels');
  const close = (): void => {
    form.reset();
    onDone();
  };
  const known = useAll('/v1/channels', 500).data ?? [];
  const submit = async (): Promise<void> => {
    form.requireCurrent();
    const [id, selector] = [team?.id ?? slugOf(values.name), values.selector];
    if (team === null && all.some((one) => one.id === id)) {
      throw new Error('A team with this name exists already. Choose another name.');
    }
    await write('PUT', route('/v1/teams/{id}', { id }), { name: values.name, selector, channels });
    close();
  };
  return (
    <ActionForm className="opened" work={submit}>
      {form.notice}
      <div className="form-grid">
        <Field label="Name" required autoFocus placeholder="Payments" {...field('name')} />
        <SelectorPicker {...field('selector')} />
      </div>
      {known.length > 0 && (
        <div className="boxes" role="group" aria-label="Channels that it can notify">
          <span className="muted">Can notify:</span>
          {known.map(({ id, name = id }) => (
            <Checkbox
              key={id}
              label={name}
              checked={channels.includes(id)}
              onCheck={(isOn) =>
                setChannels(isOn ? [...channels, id] : channels.filter((one) => one !== id))
              }
            />
          ))}
        </div>
      )}
      {channels.length > 0 && (
        <p className="muted">
          These channels get no details of other monitors. Leave out a channel that everybody
          shares: routing rules reach it anyway.
        </p>
      )}
      <div className="actions">
        <Submit>{team === null ? 'Create team' : 'Save changes'}</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}

/** The teams that own a monitor, and the form that moves it. */
import type { MonitorResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { reloadAll, useFirstPage } from '../api/resource.ts';
import { hasScope } from '../model/scopes.ts';
import { Checkbox } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { may, useSession } from '../session.tsx';

export function MonitorTeam({ monitor }: { readonly monitor: MonitorResource }) {
  const session = useSession();
  const { scopes, teams: roles = [] } = session;
  const { teams: own = [] } = monitor;
  const all = useFirstPage(hasScope(scopes, 'users:read') ? '/v1/teams' : null).data ?? roles;
  const [chosen, setChosen] = useState<string[] | null>(null);
  const offered = all.filter(({ id }) =>
    may(session, 'monitors:write', { ...monitor, teams: [id] }),
  );
  const mayMove =
    may(session, 'monitors:write', monitor) &&
    offered.length > (hasScope(scopes, 'monitors:write') ? 0 : 1);
  if (own.length === 0 && !mayMove) return null;
  if (chosen === null) {
    const names = own.map((id) => all.find((team) => team.id === id)?.name ?? id);
    return (
      <p>
        Team: <bdi>{names.join(', ') || 'none'}</bdi>{' '}
        {mayMove && (
          <button type="button" onClick={() => setChosen(own)}>
            Change team
          </button>
        )}
      </p>
    );
  }
  const move = async (): Promise<void> => {
    await write('POST', '/v1/moves', { ids: [monitor.id], teams: chosen });
    setChosen(null);
    reloadAll();
  };
  return (
    <ActionForm work={move}>
      <div className="boxes" role="group" aria-label="Teams">
        <span>Team:</span>
        {offered.map(({ id, name }) => (
          <Checkbox
            key={id}
            label={name}
            checked={chosen.includes(id)}
            onCheck={(isOn) =>
              setChosen(isOn ? [...chosen, id] : chosen.filter((one) => one !== id))
            }
          />
        ))}
      </div>
      <p className="muted">
        Its history moves with it. The status pages, SLOs, silences and maintenance that stay with
        its old team stop covering it.
      </p>
      <div className="actions">
        <Submit>Move monitor</Submit>
        <Cancel onClick={() => setChosen(null)} />
      </div>
    </ActionForm>
  );
}

/** What an editor can do to a monitor. The rarer actions are folded. */
import { route } from '@trustmonitor/client';
import type { MonitorResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { deleteAll } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { paths } from '../routes.ts';

export function MonitorActions({ monitor }: { readonly monitor: MonitorResource }) {
  const { id, name, enabled, owner } = monitor;
  const [isUnfolded, setUnfolded] = useState(false);
  const at = route('/v1/monitors/{id}', { id });
  const toggle = () =>
    write('PATCH', at, { enabled: !enabled }, { 'if-match': '*' }).then(reloadAll);
  const remove = () =>
    deleteAll({ monitors: [id], words: name }, owner !== null, () => navigate(paths.overview));
  return (
    <>
      {!enabled && <ActionButton work={toggle}>Resume</ActionButton>}
      <Link to={paths.edit(id)} className="button">
        Edit
      </Link>
      <button
        type="button"
        className="quiet"
        aria-expanded={isUnfolded}
        onClick={() => setUnfolded(!isUnfolded)}
      >
        More actions
      </button>
      {isUnfolded && (
        <>
          <Link to={paths.clone(id)} className="button">
            Clone
          </Link>
          {enabled && <ActionButton work={toggle}>Pause</ActionButton>}
          <ActionButton work={remove}>Delete</ActionButton>
        </>
      )}
    </>
  );
}

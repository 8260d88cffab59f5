/** What an editor can do to a monitor. The rarer actions share one button. */
import { route } from '@trustmonitor/client';
import type { MonitorResource } from '@trustmonitor/protocol';
import { useId } from 'react';
import { deleteAll } from '../api/actions.ts';
import { write } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { Link, navigate } from '../navigation.tsx';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { paths } from '../routes.ts';

export function MonitorActions({ monitor }: { readonly monitor: MonitorResource }) {
  const { id, name, enabled, owner } = monitor;
  const menu = useId();
  const act = useAction();
  const at = route('/v1/monitors/{id}', { id });
  const toggle = () =>
    write('PATCH', at, { enabled: !enabled }, { 'if-match': '*' }).then(reloadAll);
  const remove = () =>
    deleteAll({ monitors: [id], words: name }, owner !== null, () => navigate(paths.overview));
  const button = (words: string, work: () => Promise<void>) => (
    <button
      type="button"
      disabled={act.isBusy}
      onClick={({ currentTarget }) => {
        currentTarget.closest<HTMLElement>('[popover]')?.hidePopover();
        act.run(work);
      }}
    >
      {words}
    </button>
  );
  return (
    <>
      {!enabled && button('Resume', toggle)}
      <Link to={paths.edit(id)} className="button">
        Edit
      </Link>
      <button type="button" popoverTarget={menu} aria-label="More actions">
        More
      </button>
      <div id={menu} popover="auto" className="panel more-actions">
        <Link to={paths.clone(id)} className="button">
          Clone
        </Link>
        {enabled && button('Pause', toggle)}
        {button('Delete', remove)}
      </div>
      <ErrorMessage error={act.error} />
    </>
  );
}

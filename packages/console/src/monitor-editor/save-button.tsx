/** Saves a monitor, or says why it cannot. The form stays, so that what is typed outlasts the obstacle. */
import { route } from '@trustmonitor/client';
import type { ReactNode } from 'react';
import { hasStatus } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

interface SaveProps {
  /** Null for a new monitor. */
  readonly id: string | null;
  readonly isDisabled: boolean;
}

export function SaveButton({ id, isDisabled }: SaveProps) {
  const obstacle = useObstacle(id);
  return (
    <>
      {obstacle !== null && (
        <p className="warn obstacle" role="alert">
          {obstacle}
        </p>
      )}
      <button type="submit" className="primary" disabled={isDisabled || obstacle !== null}>
        {id === null ? 'Create monitor' : 'Save changes'}
      </button>
    </>
  );
}

function useObstacle(id: string | null): ReactNode {
  const { data, error } = useResource(id === null ? null : route('/v1/monitors/{id}', { id }));
  const mayWrite = useMay('monitors:write', data ?? undefined);
  if (!mayWrite) return `Your role cannot ${id === null ? 'add monitors' : 'change this monitor'}.`;
  if (id === null || !hasStatus(error, 404)) return null;
  return (
    <>
      This monitor was deleted, or you can no longer see it.{' '}
      <Link to={paths.monitor(id)}>Open its page</Link>
    </>
  );
}

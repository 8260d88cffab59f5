/** The page of a monitor that does not exist. One that was deleted can be restored from its changes. */
import { route } from '@trustmonitor/client';
import { hasStatus } from '../api/client.ts';
import { useResource, type Resource } from '../api/resource.ts';
import { ChangeList } from '../changes/history.tsx';
import { PageHead, PageState, Section } from '../parts/basics.tsx';
import { useMay } from '../session.tsx';

export function MissingMonitor({
  id,
  of,
}: {
  readonly id: string;
  readonly of: Resource<unknown>;
}) {
  const isAbsent = of.error !== null && hasStatus(of.error, 404);
  const changes = useResource(
    isAbsent ? route('/v1/monitors/{id}/changes', { id, limit: 1 }) : null,
  );
  const mayWrite = useMay('monitors:write');
  if (changes.data?.data[0]?.action !== 'delete') return <PageState of={of} />;
  return (
    <>
      <PageHead
        title={`${id} is deleted`}
        lead={<p>Its history and incidents are kept. Restore a version to check it again.</p>}
      />
      <Section title="Changes">
        <ChangeList
          path={route('/v1/monitors/{id}', { id })}
          mayRestore={mayWrite}
          onRestored={of.reload}
        />
      </Section>
    </>
  );
}

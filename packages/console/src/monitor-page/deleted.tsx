/** The page of a monitor that does not exist. One that was deleted says what it checked, and can be restored. */
import { route } from '@trustmonitor/client';
import { fieldWords, valueWords, type DeletedMonitorDetail } from '@trustmonitor/protocol';
import { restoreAll } from '../api/actions.ts';
import { getOptional, hasStatus } from '../api/client.ts';
import { reloadAll, useRead, type Resource } from '../api/resource.ts';
import { ChangeList } from '../changes/history.tsx';
import { describeTarget } from '../model/deleted-monitor.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Facts, LoadState, PageHead, PageState, Section } from '../parts/basics.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

export function MissingMonitor({
  id,
  of,
}: {
  readonly id: string;
  readonly of: Resource<unknown>;
}) {
  const path = route('/v1/deleted-monitors/{id}', { id });
  const read = useRead(hasStatus(of.error, 404) ? path : null, async (signal) => ({
    monitor: await getOptional(path, signal),
  }));
  if (!hasStatus(of.error, 404) || read.data?.monitor === null)
    return <PageState of={{ ...of, data: null }} />;
  return read.data === null ? <LoadState of={read} /> : <Deleted monitor={read.data.monitor} />;
}

/** The name under which a secret is stored means nothing to a reader. */
const hideReferences = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_key, one: unknown) =>
    typeof one === 'object' && one !== null && 'secretRef' in one ? '(secret)' : one,
  );

function Deleted({ monitor }: { readonly monitor: DeletedMonitorDetail }) {
  const { id, name, deletedAt, restorableUntil, obstacle, notes, spec } = monitor;
  const mayWrite = useMay('monitors:write', { ...monitor, labels: {} });
  const { id: _id, name: _name, ...settings } = spec;
  return (
    <>
      <PageHead
        isWide
        over={
          <>
            <Link to={paths.overview}>Monitors</Link> /{' '}
            <Link to={paths.deletedMonitors}>Deleted</Link>
          </>
        }
        title={
          <>
            <bdi>{name}</bdi> is deleted
          </>
        }
        lead={
          <>
            <p>
              <bdi>{describeTarget(monitor)}</bdi> · deleted <Ago at={deletedAt} />. Its history and
              incidents are kept.
            </p>
            {obstacle === null ? (
              <p>
                It can be restored, with its secrets, until <Moment at={restorableUntil} />.
              </p>
            ) : (
              <p className="warn">It cannot be restored. {obstacle}</p>
            )}
            {notes.map((note) => (
              <p key={note} className="warn">
                {note}
              </p>
            ))}
          </>
        }
        actions={
          mayWrite &&
          obstacle === null && (
            <ActionButton className="primary" work={() => restoreAll([id])}>
              Restore monitor
            </ActionButton>
          )
        }
      />
      <Section title="Settings">
        <Facts
          facts={Object.entries(settings).map(([field, value]) => ({
            name: fieldWords(field),
            value: valueWords(hideReferences(value)),
          }))}
        />
      </Section>
      <Section title="Changes">
        {/* A version without secrets can still be added again. */}
        <ChangeList
          path={route('/v1/monitors/{id}', { id })}
          mayRestore={mayWrite && obstacle !== null}
          onRestored={reloadAll}
        />
      </Section>
    </>
  );
}

/** The deleted monitors that can be restored. */
import { RESTORABLE_DAYS, type DeletedMonitorResource } from '@trustmonitor/protocol';
import { restoreAll } from '../api/actions.ts';
import { routeDeleted } from '../api/deleted-monitors.ts';
import { describeTarget } from '../model/deleted-monitor.ts';
import { plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Empty, LoadState, Section } from '../parts/basics.tsx';
import { Logo } from '../parts/icon.tsx';
import { More, useList } from '../parts/more.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { may, useSession } from '../session.tsx';

const PAGE_ROWS = 50;

interface DeletedListProps {
  /** What is searched for. */
  readonly text: string;
  /** False where it stands beside something else, and so shows nothing if it is empty. */
  readonly isAsked: boolean;
}

export function DeletedList({ text, isAsked }: DeletedListProps) {
  const list = useList(routeDeleted(text), PAGE_ROWS, {});
  const session = useSession();
  const rows = list.data ?? [];
  if (!isAsked && rows.length === 0) return null;
  const isOffered = (one: DeletedMonitorResource): boolean =>
    one.obstacle === null && may(session, 'monitors:write', { ...one, labels: {} });
  const offered = rows.filter(isOffered).map(({ id }) => id);
  return (
    <Section
      title="Deleted monitors"
      aside={
        offered.length > 1 && (
          <ActionButton work={() => restoreAll(offered)}>
            Restore these {plural(offered.length, 'monitor')}
          </ActionButton>
        )
      }
    >
      <LoadState of={list} />
      {list.data?.length === 0 && (
        <Empty>
          No monitor {text.trim() === '' ? '' : 'that matches '}was deleted in the last{' '}
          {RESTORABLE_DAYS} days.
        </Empty>
      )}
      <ul className="rows">
        {rows.map((one) => (
          <Row key={one.id} monitor={one} isOffered={isOffered(one)} />
        ))}
      </ul>
      <More list={list} what="deleted monitors" />
    </Section>
  );
}

interface RowProps {
  readonly monitor: DeletedMonitorResource;
  readonly isOffered: boolean;
}

function Row({ monitor, isOffered }: RowProps) {
  const { id, name, group, type, deletedAt, restorableUntil, obstacle } = monitor;
  return (
    <li>
      <div className="grow">
        <Logo type={type} />{' '}
        <Link to={paths.monitor(id)} className="name">
          <bdi>{name}</bdi>
        </Link>{' '}
        <span className="muted">
          {group !== null && <bdi>{group} · </bdi>}
          <bdi>{describeTarget(monitor)}</bdi>
        </span>
        <p className="muted">
          Deleted <Ago at={deletedAt} />.{' '}
          {obstacle === null ? (
            <>
              Can be restored until <Moment at={restorableUntil} />.
            </>
          ) : (
            <span className="warn">Cannot be restored. {obstacle}</span>
          )}
        </p>
      </div>
      {isOffered && (
        <ActionButton aria-label={`Restore ${name}`} work={() => restoreAll([id])}>
          Restore
        </ActionButton>
      )}
    </li>
  );
}

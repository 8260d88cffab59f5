/** A client, with its channel, status page, report and monitors. */
import { route } from '@trustmonitor/client';
import { SHOWN_STATES, type ClientResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { LIST_REFRESH } from '../api/overview.ts';
import { useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { GroupList } from '../overview/group-list.tsx';
import { Empty, LoadState, PageHead, PageState } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { AddMonitorsDialog } from './add-monitors.tsx';
import { ClientCards } from './client-cards.tsx';
import { useParts } from './client-parts.ts';
import { Health } from './health.tsx';
import { LastReportLink } from './last-report-link.tsx';
import { RenameDialog } from './name-dialogs.tsx';
import { RemoveDialog } from './remove-dialog.tsx';
import { SetUpButton } from './set-up-button.tsx';

const RANGE = '24h';
const OVER = <Link to={paths.clients}>Clients</Link>;

/** The dialog outlasts the client, to offer its last report. */
export function ClientPage({ id }: { readonly id: string }) {
  const [isRemoving, setRemoving] = useState(false);
  const read = useResource(route('/v1/clients/{id}', { id }), { everyMs: 60_000 });
  const client = read.data;
  if (client === null) return <PageState of={read} />;
  return (
    <>
      {client.removedAt === null ? (
        <Present client={client} onRemove={() => setRemoving(true)} />
      ) : (
        <PageHead
          over={OVER}
          title={<bdi>{client.name}</bdi>}
          lead={
            <p>
              Removed <Moment at={client.removedAt} />
            </p>
          }
          actions={<LastReportLink client={client} />}
        />
      )}
      {isRemoving && <RemoveDialog client={client} onClose={() => setRemoving(false)} />}
    </>
  );
}

interface PresentProps {
  readonly client: ClientResource;
  readonly onRemove: () => void;
}

function Present({ client, onRemove }: PresentProps) {
  const mayWrite = useMay('monitors:write');
  const [dialog, setDialog] = useState<'monitors' | 'name' | null>(null);
  const [period, parts] = [usePeriod(RANGE), useParts()];
  const counted = route('/v1/uptime', { client: client.id, limit: 1, totals: true });
  const list = useResource(counted, LIST_REFRESH);
  if (list.data === null) return <LoadState of={list} />;
  const { total, totals } = list.data;
  const counts = new Map(SHOWN_STATES.map((state) => [state, totals?.states[state] ?? 0]));
  const opener = (words: string, onClick: () => void) =>
    mayWrite && (
      <button type="button" aria-haspopup="dialog" onClick={onClick}>
        {words}
      </button>
    );
  const close = (): void => setDialog(null);
  return (
    <>
      <PageHead
        over={OVER}
        title={<bdi>{client.name}</bdi>}
        lead={<Health counts={counts} isStale={list.error !== null} />}
        actions={
          <>
            {parts.data !== null && <SetUpButton target={{ client }} parts={parts.data} />}
            {opener('Add monitors', () => setDialog('monitors'))}
            {opener('Rename client', () => setDialog('name'))}
            {opener('Remove client', onRemove)}
          </>
        }
      />
      <LoadState of={parts} />
      {parts.data !== null && <ClientCards client={client} parts={parts.data} />}
      {total === 0 ? (
        <Empty>This client has no monitor, so nothing is checked for it.</Empty>
      ) : (
        <>
          <div className="filters">
            <PeriodControl period={period} />
          </div>
          <GroupList of={{ client: client.id }} period={period} />
        </>
      )}
      {dialog === 'name' && <RenameDialog client={client} onClose={close} />}
      {dialog === 'monitors' && <AddMonitorsDialog client={client} onClose={close} />}
    </>
  );
}

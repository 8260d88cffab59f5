/** Lists the clients, also those without monitors and those that were removed. */
import { route } from '@trustmonitor/client';
import {
  IMPORT_OWNER,
  SHOWN_STATES,
  type ClientResource,
  type MonitorUptime,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { useClients } from '../parts/use-clients.ts';
import { LIST_REFRESH } from '../api/overview.ts';
import { useResource } from '../api/resource.ts';
import { byName, countStates } from '../model/monitor-filter-and-sort.ts';
import { plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Empty, ErrorMessage, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Health } from './health.tsx';
import { AddDialog } from './name-dialogs.tsx';
import { LastReportLink } from './last-report-link.tsx';

/** Most monitors are up, and a client lists its own, so only the others are loaded. */
const NOT_UP = route('/v1/uptime', { shown: SHOWN_STATES.filter((state) => state !== 'up') });

export function ClientsPage() {
  const [isAdding, setAdding] = useState(false);
  const [clients, removed] = [useClients(), useClients({ removed: true })];
  const list = useResource((clients.data?.length ?? 0) > 0 ? NOT_UP : null, LIST_REFRESH);
  const notUp = Map.groupBy(list.data?.data ?? [], ({ client }) => client);
  return (
    <>
      <PageHead
        title="Clients"
        lead="A client’s channel, status page and reports show only that client’s monitors."
        actions={
          useMay('monitors:write') && (
            <button
              type="button"
              className="primary"
              aria-haspopup="dialog"
              onClick={() => setAdding(true)}
            >
              Add client
            </button>
          )
        }
      />
      <LoadState of={clients} />
      <ErrorMessage error={clients.error === null ? list.error : null} retry={list.reload} />
      {clients.data?.length === 0 && (
        <Empty>No clients yet. Add one, or open a group and choose “Set up client”.</Empty>
      )}
      {clients.data !== null && clients.data.length > 0 && list.data !== null && (
        <Section title="Your clients">
          <ul className="rows">
            {clients.data.toSorted(byName).map((one) => (
              <Row
                key={one.id}
                client={one}
                notUp={list.data === null ? null : (notUp.get(one.id) ?? [])}
                isStale={list.error !== null}
              />
            ))}
          </ul>
        </Section>
      )}
      {removed.data !== null && removed.data.length > 0 && <Removed clients={removed.data} />}
      {isAdding && <AddDialog onClose={() => setAdding(false)} />}
    </>
  );
}

interface RowProps {
  readonly client: ClientResource;
  /** Null until they are loaded. No monitor counts as up before that. */
  readonly notUp: readonly MonitorUptime[] | null;
  readonly isStale: boolean;
}

function Row({ client, notUp, isStale }: RowProps) {
  const { id, name, owner, monitors, channels, statusPages, slas } = client;
  const others = notUp ?? [];
  const counts = countStates(others).set('up', Math.max(0, monitors.length - others.length));
  const parts = (
    [
      [channels, 'channel'],
      [statusPages, 'status page'],
      [slas, 'SLA'],
    ] as const
  ).flatMap(([ids, noun]) => (ids.length === 0 ? [] : plural(ids.length, noun)));
  return (
    <li>
      <div className="grow">
        <Link to={paths.client(id)} className="name">
          <bdi>{name}</bdi>
        </Link>{' '}
        {owner !== null && owner !== IMPORT_OWNER && <span className="tag">from {owner}</span>}
        {(notUp !== null || isStale) && <Health counts={counts} isStale={isStale} />}
      </div>
      <span className="muted">{parts.join(', ') || 'Not set up'}</span>
    </li>
  );
}

function Removed({ clients }: { readonly clients: readonly ClientResource[] }) {
  return (
    <Section title="Removed clients">
      <ul className="rows">
        {clients
          .toSorted((a, b) => (b.removedAt ?? '').localeCompare(a.removedAt ?? ''))
          .map((one) => (
            <li key={one.id}>
              <div className="grow">
                <b>
                  <bdi>{one.name}</bdi>
                </b>
                <p className="muted">
                  Removed {one.removedAt !== null && <Moment at={one.removedAt} />}
                </p>
              </div>
              <LastReportLink client={one} />
            </li>
          ))}
      </ul>
    </Section>
  );
}

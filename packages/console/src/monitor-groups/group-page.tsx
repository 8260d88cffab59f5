/** A group of monitors, and the client whose sites they are. */
import { route } from '@trustmonitor/client';
import {
  isSelected,
  type ClientResource,
  type MonitorUptime,
  type Selector,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { setPaused, subjectOf } from '../api/actions.ts';
import { listOwners, useClients } from '../parts/use-clients.ts';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { LIST_REFRESH, useOpenSilences } from '../api/overview.ts';
import { reloadAll, useAll, useResource } from '../api/resource.ts';
import { ClientCards } from '../clients/client-cards.tsx';
import { useParts } from '../clients/client-parts.ts';
import { Health } from '../clients/health.tsx';
import { SetUpButton } from '../clients/set-up-button.tsx';
import { SilenceRow, WindowRow } from '../maintenance/maintenance.tsx';
import { QuietButton } from '../maintenance/quiet-button.tsx';
import { countStates } from '../model/monitor-filter-and-sort.ts';
import { Link } from '../navigation.tsx';
import { GroupList } from '../overview/group-list.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Empty, ErrorMessage, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { ClientLink } from '../parts/client.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { useMayList } from '../recipients/recipients.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { GroupIncidents, GroupNotified } from './group-past.tsx';

const RANGE = '24h';

const RemoveDialog = lazyPart(
  async () => (await import('../clients/remove-dialog.tsx')).RemoveDialog,
);

/** The dialog outlasts the group, to offer its last report. */
export function MonitorGroupPage({ id: group }: { readonly id: string }) {
  const [removing, setRemoving] = useState<ClientResource | null>(null);
  return (
    <>
      <Group group={group} onRemove={setRemoving} />
      {removing !== null && <RemoveDialog client={removing} onClose={() => setRemoving(null)} />}
    </>
  );
}

interface GroupProps {
  readonly group: string;
  readonly onRemove: (client: ClientResource) => void;
}

function Group({ group, onRemove }: GroupProps) {
  const mayRemove = useMay('monitors:write');
  const [mayReadIncidents, mayReadRouting] = [useMay('incidents:read'), useMayList()];
  const period = usePeriod(RANGE);
  const list = useResource(route('/v1/uptime', { group }), LIST_REFRESH);
  const members = list.data?.data ?? [];
  const [clients, parts] = [useClients(), useParts()];
  if (list.data === null) return <LoadState of={list} />;
  const over = <Link to={paths.overview}>Monitors</Link>;
  if (members.length === 0) {
    return (
      <>
        <PageHead over={over} title={<bdi>{group}</bdi>} />
        <Empty>
          No monitor is in this group. It may have been renamed. A client without monitors is under{' '}
          <Link to={paths.clients}>Clients</Link>.
        </Empty>
      </>
    );
  }
  const owners = listOwners(clients.data ?? [], members);
  const client = owners.length === 1 ? owners[0] : undefined;
  const isNobodys = clients.data !== null && members.every((one) => one.client === undefined);
  const target = client ? { client } : isNobodys && { group };
  return (
    <>
      <PageHead
        over={over}
        title={<bdi>{group}</bdi>}
        lead={
          <>
            <Health counts={countStates(members)} isStale={list.error !== null} />
            {owners.map(({ id }) => (
              <p key={id}>
                Client: <ClientLink id={id} />
              </p>
            ))}
          </>
        }
        actions={
          <>
            <Actions group={group} members={members} />
            {target && parts.data !== null && <SetUpButton target={target} parts={parts.data} />}
            {mayRemove && client && (
              <button type="button" aria-haspopup="dialog" onClick={() => onRemove(client)}>
                Remove client
              </button>
            )}
          </>
        }
      />
      <ErrorMessage error={list.error} retry={list.reload} />
      <QuietTimes members={members} />
      <LoadState of={parts} />
      {client && parts.data !== null && <ClientCards client={client} parts={parts.data} />}
      <div className="filters">
        <PeriodControl period={period} />
      </div>
      <GroupList key={group} of={{ group }} period={period} />
      <div className="columns group-past">
        {mayReadIncidents && <GroupIncidents group={group} period={period} />}
        {mayReadRouting && <GroupNotified members={members} />}
      </div>
    </>
  );
}

interface Members {
  readonly members: readonly MonitorUptime[];
}

function Actions({ group, members }: Members & { readonly group: string }) {
  const mayWrite = useMay('monitors:write');
  const quiet = { selector: { groups: [group] }, name: group };
  const subject = { ...subjectOf(members), words: group };
  const paused = members.filter(({ state }) => state === 'paused').length;
  return (
    <>
      <QuietButton kind="silence" subject={quiet} />
      <QuietButton kind="maintenance" subject={quiet} />
      {mayWrite && paused < members.length && (
        <ActionButton work={() => setPaused(subject, 'pause', reloadAll)}>
          <Icon name="pause" /> Pause group
        </ActionButton>
      )}
      {mayWrite && paused > 0 && (
        <ActionButton work={() => setPaused(subject, 'resume', reloadAll)}>
          <Icon name="play" /> Resume group
        </ActionButton>
      )}
    </>
  );
}

/** The maintenance and the silences of any member that are not over. */
function QuietTimes({ members }: Members) {
  const covers = (selector: Selector): boolean =>
    members.some((one) => isSelected({ ...one, id: one.monitor }, selector));
  const windows = (useAll('/v1/maintenance', 500, { everyMs: 15_000 }).data ?? []).filter(
    ({ state, selector }) => state !== 'over' && covers(selector),
  );
  const silences = (useOpenSilences().data ?? []).filter(({ match }) => covers(match));
  const selectors = [
    ...windows.map(({ selector }) => selector),
    ...silences.map(({ match }) => match),
  ];
  const nameOf = useNamesOf(selectors.flatMap(({ monitors = [] }) => monitors));
  if (windows.length + silences.length === 0) return null;
  return (
    <>
      {windows.length > 0 && (
        <Section title="Maintenance">
          <ul className="rows">
            {windows.map((one) => (
              <WindowRow key={one.id} {...one} nameOf={nameOf} reload={reloadAll} />
            ))}
          </ul>
        </Section>
      )}
      {silences.length > 0 && (
        <Section title="Silences">
          <ul className="rows">
            {silences.map((one) => (
              <SilenceRow key={one.id} {...one} nameOf={nameOf} reload={reloadAll} />
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}

/** Uptime reports of any monitor, group or client and any month: preview, PDF, email, link and SLA. */
import { route } from '@trustmonitor/client';
import type { ClientResource, MonitorResource } from '@trustmonitor/protocol';
import { useRef, useState } from 'react';
import { get, getAll } from '../api/client.ts';
import { useClients } from '../parts/use-clients.ts';
import { useResource, useRead } from '../api/resource.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { Select } from '../parts/field.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { paths } from '../routes.ts';
import { SharedLinks } from './links.tsx';
import { monthOf, monthsSince, wallTimeOf, type Period } from './months.ts';
import { Preview } from './preview.tsx';
import { SenderSelect } from './sender.tsx';
import { SlaSections } from './sla.tsx';
import { whenWitnessed } from '../evidence/download.ts';
import { presentationOf, type Reported, type Subject } from './requests.ts';
import { readSla } from './sla-requests.ts';
import { FingerprintSection } from '../evidence/send-panel.tsx';
import { SendReport } from './send-report.tsx';
import { SubjectSelect } from './subject-select.tsx';
import { serverNow } from '../model/server-time.ts';

const MAX_MONITORS = 5_000;
const YEAR_MONTHS = 12;
/** In the address, instead of the SLA's. No page has this id. */
const DEFAULT_SENDER = '-';

export function ReportsPage() {
  const monitors = useResource(route('/v1/uptime', { limit: 1 }));
  const [present, removed] = [useClients(), useClients({ removed: true })];
  const pending = [monitors, present, removed].find(({ data }) => data === null);
  const clients = [...(present.data ?? []), ...(removed.data ?? [])];
  const [[monitor], [client]] = [monitors.data?.data ?? [], clients];
  const first = monitor ? { monitor: monitor.monitor } : client && { client: client.id };
  return (
    <>
      <PageHead title="Reports" lead="Signed uptime reports that your customers can verify." />
      <LoadState of={pending ?? monitors} />
      {!pending && !first && (
        <>
          <Empty>
            Nothing to report yet. <Link to={paths.newMonitor}>Add monitor</Link>
          </Empty>
          <FingerprintSection />
        </>
      )}
      {!pending && first && <Reports clients={clients} first={first} />}
    </>
  );
}

interface Props {
  /** With the removed ones. */
  readonly clients: readonly ClientResource[];
  /** What is reported if the address names nothing. */
  readonly first: Reported;
}

/** It has no data unless the subject can have an SLA. */
function useMonthly(subject: Reported, canHaveSla: boolean) {
  const key = `sla ${JSON.stringify(subject)}`;
  const read = async (signal: AbortSignal) => ({ key, sla: await readSla(subject, signal) });
  const monthly = useRead(canHaveSla ? key : null, read, { isCached: false });
  return { ...monthly, data: monthly.data?.key === key ? monthly.data : null };
}

type Member = Pick<MonitorResource, 'id' | 'name' | 'group' | 'client'>;

function covers(which: Reported, { id, group, client }: Member): boolean {
  if ('client' in which) return client === which.client;
  return 'group' in which ? group === which.group : id === which.monitor;
}

async function readMembers(
  which: Reported,
  signal: AbortSignal,
): Promise<readonly MonitorResource[]> {
  if (!('monitor' in which)) return getAll(route('/v1/monitors', which), MAX_MONITORS, signal);
  const id = which.monitor;
  const selector = JSON.stringify({ monitors: [id] });
  const { data } = await get(route('/v1/uptime', { selector }), signal);
  const isListed = data.some(({ monitor }) => monitor === id);
  return isListed ? [await get(route('/v1/monitors/{id}', { id }), signal)] : [];
}

/** A deleted monitor is not listed, and may be as old as any, so the oldest stands for it. */
function useChosen(which: Reported) {
  return useRead(JSON.stringify(['chosen', which]), async (signal) => {
    const members = await readMembers(which, signal);
    if (members.length > 0) return members;
    return (await get(route('/v1/monitors', { sort: 'createdAt', limit: 1 }), signal)).data;
  });
}

function readAsked(query: URLSearchParams, first: Reported): Reported {
  const [client, group, monitor] = [query.get('client'), query.get('group'), query.get('monitor')];
  if (client !== null) return { client };
  if (group !== null) return { group };
  return monitor === null ? first : { monitor };
}

/** A group that holds exactly a client's monitors has that client's report and SLA. */
function findReported(asked: Reported, members: readonly Member[], { clients }: Props): Reported {
  const owner = clients.find(({ id }) => members[0]?.client === id);
  const isWhole = 'group' in asked && owner?.monitors.length === members.length;
  return isWhole && members.every((one) => one.client === owner.id) ? { client: owner.id } : asked;
}

/** Decided once for each choice: saving a group's SLA makes the group a client, and a new subject would empty the forms. */
function useReported(asked: Reported, members: readonly Member[] | null, props: Props): Reported {
  const key = JSON.stringify(asked);
  const [decided, setDecided] = useState<{ key: string; which: Reported } | null>(null);
  if (decided?.key === key) return decided.which;
  const which = findReported(asked, members ?? [], props);
  if (members !== null) setDecided({ key, which });
  return which;
}

function findName(which: Reported, members: readonly Member[], { clients }: Props): string {
  if ('group' in which) return which.group;
  return 'client' in which
    ? (clients.find(({ id }) => id === which.client)?.name ?? which.client)
    : (members[0]?.name ?? which.monitor);
}

/** The choice is in the address, so it can be bookmarked. What it leaves open is as in the SLA. */
function useChoice(props: Props) {
  const query = useQuery();
  const asked = readAsked(query, props.first);
  const chosen = useChosen(asked);
  const members = (chosen.data ?? []).filter((one) => covers(asked, one));
  const which = useReported(asked, chosen.data && members, props);
  const client = props.clients.find(({ id }) => 'client' in which && id === which.client);
  const monthly = useMonthly(which, members.length > 0 || client?.removedAt === null);
  const spec = monthly.data?.sla?.spec;
  const zone = query.get('timezone') ?? spec?.timezone ?? 'UTC';
  const sender = query.get('sender') ?? spec?.statusPage;
  const subject: Subject = {
    ...which,
    ...presentationOf(zone, sender === DEFAULT_SENDER ? '' : sender),
  };
  const created = (chosen.data ?? []).map((one) => Date.parse(one.createdAt));
  // The monitors of a removed client may be gone.
  if (client?.removedAt)
    created.push(Date.parse(monthOf(Date.parse(client.removedAt), -YEAR_MONTHS)));
  const nowMs = wallTimeOf(serverNow(), zone);
  const months = monthsSince(wallTimeOf(Math.min(serverNow(), ...created), zone), nowMs);
  const wanted = months.find(([one]) => one === query.get('month')) ?? months[1];
  return { subject, zone, months, month: wanted?.[0] ?? monthOf(nowMs), chosen, members, monthly };
}

/** Everything that the page shows of a subject's month. */
function useReports(
  subject: Subject,
  month: string,
  monthly: { readonly reload: () => void },
  isReady: boolean,
) {
  const path = route('/v1/reports', { ...subject, month });
  // The running month grows. Once it is signed, the page stays with the period that was.
  const signed = useRef(new Map<string, Period>());
  const read = (signal: AbortSignal) => {
    const period = signed.current.get(path);
    const address = period === undefined ? path : route('/v1/reports', { ...subject, ...period });
    return whenWitnessed(() => get(address, signal));
  };
  const reports = useRead(isReady ? path : null, read, { isCached: false });
  const links = useResource('/v1/report-links');
  const reload = (): void => {
    for (const one of [reports, links, monthly]) one.reload();
  };
  const onSigned = (period: Period): void => {
    signed.current.set(path, period);
    reload();
  };
  return { path, reports, links, reload, onSigned };
}

function Reports(props: Props) {
  const { subject, zone, months, month, chosen, members, monthly } = useChoice(props);
  const { path, reports, links, reload, onSigned } = useReports(
    subject,
    month,
    monthly,
    chosen.data !== null,
  );
  const { data } = reports;
  const name = findName(subject, members, props);
  const senders = data?.senders ?? [];
  return (
    <>
      <div className="section form-row report-choice">
        <SubjectSelect clients={props.clients} subject={subject} name={name} />
        <Select
          label="Month"
          value={month}
          options={months}
          onValue={(one) => setQuery({ month: one })}
        />
        <ZoneSelect value={zone} onValue={(timezone) => setQuery({ timezone })} />
        <SenderSelect
          senders={senders}
          value={subject.statusPage ?? ''}
          onValue={(one) => setQuery({ sender: one || DEFAULT_SENDER })}
        />
      </div>
      <div className="columns sendable">
        <div>
          <LoadState of={chosen.data === null ? chosen : reports} />
          {data !== null && (
            <Preview
              key={JSON.stringify(monthly.data?.sla?.spec)}
              subject={subject}
              name={name}
              client={('monitor' in subject && members[0]?.client) || undefined}
              list={data}
              zone={zone}
            />
          )}
        </div>
        <div className="first-if-narrow">
          <SendReport
            key={path}
            subject={subject}
            name={name}
            list={data}
            monthly={monthly.data}
            onSigned={onSigned}
          />
          <SharedLinks links={links} />
        </div>
      </div>
      {members.length > 0 && <LoadState of={monthly} />}
      {monthly.data !== null && (
        <SlaSections
          key={monthly.data.key}
          subject={subject}
          monitors={members}
          sla={monthly.data.sla}
          senders={senders}
          onSaved={reload}
        />
      )}
    </>
  );
}

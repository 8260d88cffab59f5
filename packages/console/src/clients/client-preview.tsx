/** What a client will see. The server renders each part with the code that renders the real one. */
import { route } from '@trustmonitor/client';
import type { Selector } from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { served } from '../base.ts';
import { serverNow } from '../model/server-time.ts';
import { Choice, LoadState } from '../parts/basics.tsx';
import { FramedPage } from '../parts/framed-page.tsx';
import { useSettled } from '../parts/settled.ts';
import { monthOf } from '../reports/months.ts';
import { nameOf, type Part, type Target } from './set-up-plan.ts';

const TABS: readonly (readonly [Part, string])[] = [
  ['page', 'Status page'],
  ['channel', 'Messages'],
  ['report', 'Report'],
];

interface Props {
  readonly target: Target;
  readonly title: string;
  readonly chosen: readonly Part[];
}

export function ClientPreview({ target, chosen, ...props }: Props) {
  const [wanted, setWanted] = useState<Part>('page');
  const title = useSettled(props.title).trim() || nameOf(target).slice(0, 100);
  const subject = 'group' in target ? target : { client: target.client.id };
  const only =
    'group' in target
      ? { groups: [target.group] }
      : { monitors: target.client.monitors.slice(0, 1) };
  // Messages and reports are about monitors.
  const hasMonitors = only.monitors?.length !== 0;
  const tabs = TABS.filter(([part]) => chosen.includes(part) && (hasMonitors || part === 'page'));
  const [shown] = tabs.find(([part]) => part === wanted) ?? tabs[0] ?? [];
  if (shown === undefined) return null;
  const page = served(route('/v1/status-page-preview', { ...subject, title }));
  const report = served(route('/v1/reports/preview', { ...subject, month: monthOf(serverNow()) }));
  return (
    <section className="client-preview" aria-label="What the client sees">
      <h3>What the client sees</h3>
      <Choice label="Preview" value={shown} options={tabs} onValue={setWanted} />
      {shown === 'page' && <FramedPage key={page} title="Status page" address={page} />}
      {shown === 'channel' && <Messages only={only} />}
      {shown === 'report' && (
        <>
          <FramedPage key={report} title="Report" address={report} />
          <p className="muted">This is the report’s first page, for this month so far.</p>
        </>
      )}
    </section>
  );
}

function Messages({ only }: { readonly only: Selector }) {
  const sample = useRead(`sample ${JSON.stringify(only)}`, () =>
    write('POST', '/v1/channel-samples', { only }),
  );
  if (sample.data === null) return <LoadState of={sample} />;
  return (
    <>
      {sample.data.messages.map(({ title, lead, facts, links }) => (
        <div key={title} className="client-message">
          <b dir="auto">{title}</b>
          <p dir="auto">{lead}</p>
          {facts.map(({ label, value }) => (
            <p key={label}>
              {label}: <bdi>{value}</bdi>
            </p>
          ))}
          {links.map(({ label, url }) => (
            <p key={label} className="muted">
              {label}: {url}
            </p>
          ))}
        </div>
      ))}
      <p className="muted">
        This outage is an example. The channel gets only this client’s outages and recoveries. You
        are paged as before.
      </p>
    </>
  );
}

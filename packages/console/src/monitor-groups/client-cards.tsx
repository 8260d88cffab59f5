/** What a group's client gets: a channel, a status page and a monthly report. */
import {
  pagePath,
  type Channel,
  type NamedSlaResource,
  type StatusPage,
} from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { ChannelLine } from '../alerts/channel-line.tsx';
import { reloadAll } from '../api/resource.ts';
import { served } from '../base.ts';
import { Link } from '../navigation.tsx';
import { Copyable, Section } from '../parts/basics.tsx';
import { sendingInWords } from '../reports/months.ts';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { VisibilityTag } from '../status-pages/visibility-tag.tsx';
import type { ClientParts, Related } from './client-parts.ts';

interface CardsProps {
  readonly group: string;
  readonly parts: ClientParts;
}

export function ClientCards({ group, parts: { channels, pages, slas } }: CardsProps) {
  return (
    <div className="group-parts">
      {channels !== null && <ChannelCard {...channels} />}
      {pages !== null && <PageCard {...pages} />}
      {slas !== null && <ReportCard {...slas} group={group} />}
    </div>
  );
}

interface CardProps {
  readonly title: string;
  /** The names of those that have monitors of other groups too. */
  readonly shared: readonly string[];
  readonly children: ReactNode;
}

function Card({ title, shared, children }: CardProps) {
  return (
    <Section title={title}>
      <div className="group-part">
        {children}
        {shared.length > 0 && (
          <p className="muted">
            Shared with other monitors: <bdi>{shared.join(', ')}</bdi>.
          </p>
        )}
      </div>
    </Section>
  );
}

const ignore = (): void => undefined;

function ChannelCard({ all, own, shared }: Related<Channel>) {
  return (
    <Card title="Channel" shared={shared.map(({ id }) => id)}>
      {own.map((one) => (
        <ChannelLine key={one.id} channel={one} all={all} reload={reloadAll} onFailing={ignore} />
      ))}
      <p className="muted">
        {own.length === 0
          ? 'No channel is limited to this group.'
          : 'Gets the outages and recoveries of this group, and nothing else.'}
      </p>
    </Card>
  );
}

function PageCard({ own, shared }: Related<StatusPage>) {
  const mayWrite = useMay('pages:write');
  return (
    <Card title="Status page" shared={shared.map(({ title }) => title)}>
      {own.length === 0 && <p className="muted">No status page shows only this group.</p>}
      {own.map((page) => {
        const { id, title, domain } = page;
        const url =
          domain === undefined ? location.origin + served(pagePath(page)) : `https://${domain}/`;
        return (
          <div key={id} className="group-part">
            <p>
              <a href={url}>
                <bdi>{title}</bdi>
              </a>{' '}
              <VisibilityTag page={page} />
            </p>
            <Copyable text={url} label={`the address of ${title}`} />
            {mayWrite && <Link to={paths.statusPage(id)}>Edit page</Link>}
          </div>
        );
      })}
    </Card>
  );
}

function ReportCard({
  own,
  shared,
  group,
}: Related<NamedSlaResource> & { readonly group: string }) {
  const emailed = own.filter(({ spec }) => spec.email !== undefined);
  return (
    <Card title="Monthly report" shared={shared.map(({ spec }) => spec.name)}>
      {emailed.length === 0 && <p className="muted">This group’s report is not emailed.</p>}
      {emailed.map(({ id, spec, next, deliveries }) => (
        <div key={id}>
          <p>Emailed every month to {spec.email?.to.join(', ')}.</p>
          <p className="muted">Next: {sendingInWords(next, spec.timezone)}.</p>
          {next.error !== null && <p className="warn">{next.error}</p>}
          {deliveries
            .filter(({ from, error }) => error !== null && from === deliveries[0]?.from)
            .map(({ recipient, error }) => (
              <p key={recipient} className="warn">
                Not sent to {recipient}: {error}
              </p>
            ))}
        </div>
      ))}
      <Link to={`${paths.reports}?${new URLSearchParams({ group }).toString()}`}>Open report</Link>
    </Card>
  );
}

/** What a client gets: a channel, a status page and a monthly report. */
import {
  pagePath,
  type Channel,
  type ClientResource,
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
import type { Parts } from './client-parts.ts';

interface CardsProps {
  readonly client: ClientResource;
  readonly parts: Parts;
}

const pickIn = <T extends { readonly id: string }>(all: readonly T[], ids: readonly string[]) =>
  all.filter(({ id }) => ids.includes(id));

export function ClientCards({ client, parts: { channels, pages, slas } }: CardsProps) {
  return (
    <div className="group-parts">
      {channels !== null && <ChannelCard own={pickIn(channels, client.channels)} />}
      {pages !== null && <PageCard own={pickIn(pages, client.statusPages)} />}
      {slas !== null && <ReportCard own={pickIn(slas, client.slas)} client={client.id} />}
    </div>
  );
}

function Card({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <Section title={title}>
      <div className="group-part">{children}</div>
    </Section>
  );
}

interface Own<T> {
  readonly own: readonly T[];
}

const ignore = (): void => undefined;

function ChannelCard({ own }: Own<Channel>) {
  return (
    <Card title="Channel">
      {own.map((one) => (
        <ChannelLine key={one.id} channel={one} reload={reloadAll} onFailing={ignore} />
      ))}
      <p className="muted">
        {own.length === 0
          ? 'This client has no channel.'
          : 'Gets the outages and recoveries of this client’s monitors, and nothing else.'}
      </p>
    </Card>
  );
}

function PageCard({ own }: Own<StatusPage>) {
  const mayWrite = useMay('pages:write');
  return (
    <Card title="Status page">
      {own.length === 0 && <p className="muted">This client has no status page.</p>}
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

function ReportCard({ own, client }: Own<NamedSlaResource> & { readonly client: string }) {
  const emailed = own.filter(({ spec }) => spec.email !== undefined);
  return (
    <Card title="Monthly report">
      {emailed.length === 0 && <p className="muted">This client’s report is not emailed.</p>}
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
      <Link to={paths.clientReport(client)}>Open report</Link>
    </Card>
  );
}

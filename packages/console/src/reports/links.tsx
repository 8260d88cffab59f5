/** The links to reports, so that each can be copied again or withdrawn. */
import { route } from '@trustmonitor/client';
import type { ReportLinkResource } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import type { Resource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, ErrorMessage, Section } from '../parts/basics.tsx';
import { useMay } from '../session.tsx';
import { periodInWords } from './months.ts';
import { useNamesOf } from '../api/monitor-lookup.ts';

export function SharedLinks({
  links,
}: {
  readonly links: Resource<{ readonly data: readonly ReportLinkResource[] }>;
}) {
  const mayWrite = useMay('incidents:write');
  const nameOf = useNamesOf(
    (links.data?.data ?? []).flatMap(({ group, monitors }) => (group === null ? monitors : [])),
  );
  if (links.data === null || links.data.data.length === 0)
    return <ErrorMessage error={links.error} retry={links.reload} />;
  return (
    <Section
      title="Shared links"
      aside="Anyone with a link sees the report, with its targets and changes."
    >
      <ul className="rows report-links">
        {links.data.data.map((link) => {
          const title = `${link.group ?? link.monitors.map(nameOf).join(', ')}, ${periodInWords(link, link.timezone)}`;
          const stop = () =>
            remove(route('/v1/report-links/{id}', { id: link.id })).then(links.reload);
          return (
            <li key={link.id}>
              <a className="grow" href={link.url} target="_blank" rel="noreferrer">
                <bdi>{title}</bdi>
              </a>
              <Copyable text={link.url} label={`the link to ${title}`} />
              {mayWrite && <ActionButton work={stop}>Stop sharing</ActionButton>}
            </li>
          );
        })}
      </ul>
    </Section>
  );
}

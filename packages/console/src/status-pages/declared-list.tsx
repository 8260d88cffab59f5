/** Declared incidents and announcements, apart from the measured ones. */
import { route } from '@trustmonitor/client';
import type { DeclaredIncident } from '@trustmonitor/protocol';
import { Link } from '../navigation.tsx';
import { Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { More, useList } from '../parts/more.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { IMPACTS, PHASES } from './labels.ts';
import { useResource } from '../api/resource.ts';

const PAGE_SIZE = 10;

interface ListProps {
  readonly state: DeclaredIncident['state'] | undefined;
  /** Only those with this in their title. */
  readonly text?: string;
  /** Only those that began in it. */
  readonly period: { readonly from?: string; readonly to?: string };
}

export function DeclaredList({ state, text = '', period: { from, to } }: ListProps) {
  const declared = useList(route('/v1/declared-incidents', { state }), PAGE_SIZE, {
    everyMs: 60_000,
  });
  const found =
    declared.data?.filter(
      ({ title, openedAt }) =>
        title.toLowerCase().includes(text.toLowerCase()) &&
        (from === undefined || Date.parse(openedAt) >= Date.parse(from)) &&
        (to === undefined || Date.parse(openedAt) < Date.parse(to)),
    ) ?? [];
  if (found.length === 0 && !declared.hasMore) return null;
  return (
    <Section title="Declared incidents" aside="not measured">
      <ul className="rows">
        {found.map(({ id, title, impact, phase, page, openedAt, resolvedAt }) => (
          <li key={id} className="incident-row">
            <Mark
              tone={resolvedAt !== null || impact === 'none' ? 'up' : impact}
              label={resolvedAt === null ? 'open' : 'resolved'}
            />
            <div className="grow">
              <Link to={paths.declared(id)} className="name">
                <bdi>{title}</bdi>
              </Link>
              <p className="muted">
                <Moment at={openedAt} /> · {IMPACTS[impact]} · on <PageTitle id={page} />
              </p>
            </div>
            {phase !== null && <span className="tag">{PHASES[phase]}</span>}
          </li>
        ))}
      </ul>
      <More list={declared} what="declared incidents" />
    </Section>
  );
}

function PageTitle({ id }: { readonly id: string }) {
  const { data } = useResource(route('/v1/status-pages/{id}', { id }));
  return <bdi>{data?.title ?? id}</bdi>;
}

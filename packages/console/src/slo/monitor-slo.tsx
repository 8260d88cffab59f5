/** A monitor's SLO and its remaining error budget. */
import { route } from '@trustmonitor/client';
import { useFirstPage } from '../api/resource.ts';
import { Section } from '../parts/basics.tsx';
import { SloList } from './budget.tsx';

export function MonitorSlos({ id }: { readonly id: string }) {
  const { data } = useFirstPage(route('/v1/slos', { monitor: id }), {
    everyMs: 10_000,
    on: ({ type }) => type.startsWith('incident.'),
  });
  if (data === null || data.length === 0) return null;
  return (
    <Section title="SLOs">
      <SloList slos={data} />
    </Section>
  );
}

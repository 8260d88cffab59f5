/** The monitors that have left a page, and whose past it still shows. */
import { route } from '@trustmonitor/client';
import { remove } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { plural } from '../model/words.ts';

export function FormerMonitors({ page: id }: { readonly page: string }) {
  const { data, reload } = useResource(route('/v1/status-pages/{id}/former-monitors', { id }));
  if (data === null || data.monitors.length === 0) return null;
  const withdraw = (monitor: string): Promise<void> =>
    remove(route('/v1/status-pages/{id}/former-monitors/{monitor}', { id, monitor })).then(reload);
  return (
    <Section title="Former monitors">
      <p className="muted">
        They have no row, but their incidents and past maintenance stay published.
      </p>
      <ul className="rows">
        {data.monitors.map(({ id: monitor, name, incidents }) => (
          <li key={monitor}>
            <span className="grow">
              <bdi>{name}</bdi> <span className="muted">{plural(incidents, 'incident')}</span>
            </span>
            <ActionButton work={() => withdraw(monitor)}>Withdraw history</ActionButton>
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** The rows of a page: the monitors that it selects, and the components that no monitor covers. */
import type { PageComponent, StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectPublicMonitors } from '../tables/status-pages-table.ts';
import { componentsOf } from './rows.ts';

export async function readComponents(db: Queryable, page: StatusPage): Promise<PageComponent[]> {
  const groups = componentsOf(page, await selectPublicMonitors(db, page));
  return groups.flatMap((components, i) =>
    components.map(({ monitor, ...named }) => ({
      ...named,
      group: page.groups[i]?.name ?? '',
      monitored: monitor !== null,
    })),
  );
}

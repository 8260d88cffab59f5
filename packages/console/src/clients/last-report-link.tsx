/** The way to the last report of a removed client. */
import type { ClientResource } from '@trustmonitor/protocol';
import { Link } from '../navigation.tsx';
import { monthOf } from '../reports/months.ts';
import { paths } from '../routes.ts';

export function LastReportLink({ client }: { readonly client: ClientResource }) {
  const { id, name, removedAt } = client;
  return (
    removedAt !== null && (
      <Link
        to={`${paths.clientReport(id)}&month=${monthOf(Date.parse(removedAt))}`}
        className="button"
        aria-label={`Open last report of ${name}`}
      >
        Open last report
      </Link>
    )
  );
}

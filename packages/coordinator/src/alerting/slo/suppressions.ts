/** Why an SLO's burn rate alerts are not sent. */
import { receiversOf } from '@trustmonitor/alerting/routing';
import { formatTimestamp, type SloDetail, type SloResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectAlert } from '../../messages/alerts-table.ts';
import { burnKey } from '../../messages/facts.ts';

export async function readSuppressions(
  db: Queryable,
  { id, indicators }: SloResource,
): Promise<Pick<SloDetail, 'held'>> {
  const held: SloDetail['held'] = [];
  for (const { sli } of indicators.filter(({ alert }) => alert.state === 'burning')) {
    const alert = await selectAlert(db, burnKey(id, sli));
    const suppressions = receiversOf(alert).flatMap((one) => one.hold ?? []);
    for (const [kind, ms] of new Map(suppressions.map((one) => [one.kind, one.untilMs]))) {
      held.push({ sli, kind, until: ms === null ? null : formatTimestamp(ms) });
    }
  }
  return held.length === 0 ? {} : { held };
}

/** What the recipients of monthly reports lose with a whole SLA. */
import { NAMED_SLA_KIND, type NamedSla } from '@trustmonitor/protocol';
import { toHolder, type Loss } from './loss.ts';
import { nameReferrer, type Referrers } from './referrers.ts';

export function findSlaLosses(before: Referrers, after: Referrers): Loss[] {
  const kept = new Set(after.all.map(nameReferrer));
  return before.all
    .filter((one) => one.resource.kind === NAMED_SLA_KIND && !kept.has(nameReferrer(one)))
    .filter(({ definition }) => (definition as NamedSla).email !== undefined)
    .map((one) => ({
      kind: 'loss',
      topic: 'report',
      holder: toHolder(one),
      monitors: [],
      isOfHolder: true,
      say: (_monitors, holder) => `The ${holder} is deleted, so its last report is not emailed`,
      remedy:
        'Send it from the Reports page. Shared links to reports and evidence keep working: Remove client ends those too, and offers the last report.',
    }));
}

/** Who a composite's members were in a period, and by which rules they were checked. */
import {
  canonicalText,
  intersection,
  overlap,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { formatTimestamp, isMemberOf, type CompositeLogResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRevisionSpans, type RevisionSpan } from './history-table.ts';
import { historyOfPeriod, ruleEvidence } from './history.ts';

/** The revisions of the members of the composites among `own`, each for as long as it was one `of` them. */
export async function findMemberSpans(
  db: Queryable,
  own: readonly RevisionSpan[],
  period: Span,
): Promise<(RevisionSpan & { readonly of: string })[]> {
  const composites = own.filter(({ rule }) => rule !== null);
  if (composites.length === 0) return [];
  const all = await selectRevisionSpans(db, null, period);
  return composites.flatMap((composite) =>
    all
      .filter((one) => overlap(composite, one) > 0 && isMemberOf(composite, one))
      .map((one) => ({ ...one, ...intersection(composite, one), of: composite.id })),
  );
}

/** Empty for any other monitor. Throws as `historyOfPeriod` does. */
export async function readCompositeLog(
  db: Queryable,
  id: string,
  period: Span,
  ring: TrustedKeyRing,
): Promise<CompositeLogResource> {
  const own = await selectRevisionSpans(db, [id], period);
  const members: CompositeLogResource['members'] = [];
  for (const [monitor, spans] of Map.groupBy(
    await findMemberSpans(db, own, period),
    (one) => one.id,
  )) {
    const { history } = await historyOfPeriod(db, monitor, period, ring);
    members.push({
      monitor,
      during: spans.map(({ fromMs, toMs }) => ({
        from: formatTimestamp(fromMs),
        to: formatTimestamp(toMs),
      })),
      history,
      rules: await ruleEvidence(db, { monitor, history }, ring),
    });
  }
  const checks = own.flatMap(({ composite }) =>
    composite === null ? [] : canonicalText(composite),
  );
  return { checks: [...new Set(checks)], members };
}

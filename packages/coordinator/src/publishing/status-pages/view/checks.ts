/** How often the monitors of a page are checked, and from how many regions. It names neither a monitor nor a region. */
import { matchRegions, type EnrolledRegion } from '@trustmonitor/protocol';
import { IS_PROBED } from '../../../platform/store/check-columns.ts';
import type { Queryable } from '../../../platform/store/database.ts';

type Range = readonly [least: number, most: number];

export interface Checks {
  readonly intervalMs: Range;
  readonly regions: Range;
}

const findRange = (values: readonly number[]): Range => [Math.min(...values), Math.max(...values)];

/** Only regions that can vote now count. Undefined if none checks any of these monitors. */
export async function readChecks(
  db: Queryable,
  monitors: readonly string[],
  members: readonly EnrolledRegion[],
): Promise<Checks | undefined> {
  const { rows } = await db.query<{ intervalMs: number; patterns: string[]; voting: string[] }>(
    `select *, array(select region from agent_status where not lost
                        and agent not in (select name from drain where kind = 'agent')
                     except select name from drain where kind = 'region'
                     except select region from quarantine where since is not null) as voting
       from (select distinct (r.definition ->> 'intervalMs')::int as "intervalMs",
                    coalesce(r.regions, r.definition -> 'regions') as patterns
               from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
              where m.id = any($1) and m.deleted_at is null and (r.definition ->> 'enabled')::boolean
                and ${IS_PROBED}) as kinds`,
    [monitors],
  );
  const checked = rows.flatMap(({ intervalMs, patterns, voting }) => {
    const { length } = matchRegions(patterns, members).filter((one) => voting.includes(one.region));
    return length === 0 ? [] : { intervalMs, regions: length };
  });
  if (checked.length === 0) return undefined;
  return {
    intervalMs: findRange(checked.map(({ intervalMs }) => intervalMs)),
    regions: findRange(checked.map(({ regions }) => regions)),
  };
}

/** Finds the rotations and the routed people that alerts would not reach. */
import { selectRouting } from '../../messages/alerts-table.ts';
import type { Notice } from './notices.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { calleesIn } from '../../on-call/callees.ts';
import { findPerson, loadPeople, whyUnreachable } from '../../on-call/people.ts';
import { selectRotations } from '../../on-call/rotations-table.ts';
import { warningOf } from '../../on-call/schedule.ts';

export async function findOnCallGaps(db: Queryable, nowMs: number): Promise<Notice[]> {
  const rotations = await selectRotations(db);
  const named = calleesIn((await selectRouting(db)) ?? {}).filter(({ kind }) => kind === 'person');
  if (rotations.length + named.length === 0) return [];
  const people = await loadPeople(db);
  const details = new Map(
    rotations.map((one) => [one.definition.id, warningOf(one, people, nowMs)]),
  );
  for (const { id } of named) {
    const why = whyUnreachable(findPerson(people, id));
    details.set(id, why && `A routing rule names ${id}, who ${why}. Alerts go to the team instead`);
  }
  return [...details].flatMap(([subject, detail]): Notice[] =>
    detail === null ? [] : [{ topic: 'oncall.gap', subject, detail, blinds: false }],
  );
}

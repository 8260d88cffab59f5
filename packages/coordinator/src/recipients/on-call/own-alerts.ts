/** Checks the people and rotations that the `alerts` of a monitor or an SLO name. */
import { TrustMonitorError, type FieldError } from '@trustmonitor/protocol';
import { requireNoFaults } from '../../platform/resources/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { calleesOf, listCalleeTeams, type NamedCallee, type OwnAlerts } from './callees.ts';
import { loadPeople } from './people.ts';
import { selectRotations } from './rotations-table.ts';
import { unknownCallees } from './rotations.ts';

/** Names that it has already may stay, so that a colleague's removal blocks no edit. */
export async function requireCallees(
  db: Queryable,
  reach: Reach,
  alerts: OwnAlerts,
  before: OwnAlerts,
) {
  const added = addedTo(before, alerts);
  if (added.length === 0) return;
  await requireColleagues(db, reach, alerts, before);
  const rotations = (await selectRotations(db)).map(({ definition }) => definition.id);
  requireNoFaults(await unknownCallees(db, added, rotations));
}

/** Within a team only its people can be named, and the rotations that one of them is in. */
export async function requireColleagues(
  db: Queryable,
  reach: Reach,
  alerts: OwnAlerts,
  before: OwnAlerts,
) {
  const added = addedTo(before, alerts);
  if (!reach.isLimited || added.length === 0) return;
  const staff = { people: await loadPeople(db), rotations: await selectRotations(db) };
  for (const { name, pointer } of added) {
    const teams = listCalleeTeams(name, staff);
    if (reach.teams?.some(({ id }) => teams.includes(id)) === true) continue;
    throw new TrustMonitorError('auth.forbidden', `your teams have no ${name}`, {
      where: pointer,
      hint: 'Name somebody with a role in the team, or a rotation that they are in.',
    });
  }
}

/** For a section of a monitors file, with pointers relative to it. */
export async function unknownInSection(
  db: Queryable,
  section: readonly OwnAlerts[],
  rotations: () => Promise<readonly string[]>,
): Promise<FieldError[]> {
  const named = section.flatMap((alerts, i) =>
    calleesOf(alerts).map((one) => ({ ...one, pointer: `/${i}${one.pointer}` })),
  );
  return named.length === 0 ? [] : unknownCallees(db, named, await rotations());
}

const addedTo = (before: OwnAlerts, alerts: OwnAlerts): NamedCallee[] =>
  calleesOf(alerts).filter(({ name }) => before?.some(({ notify }) => notify === name) !== true);

/** Says whether a person's channels would ever ring for an outage. */
import { listNamed } from '@trustmonitor/alerting';
import { findReceivers } from '@trustmonitor/alerting/routing';
import { parseRecipient, type OwnOnCall } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { holds } from '../../platform/teams/index.ts';
import { calleesOf, listVolunteers } from '../../recipients/on-call/callees.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import { membersOf } from '../../recipients/on-call/schedule.ts';
import { Handovers } from './handovers.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { selectRoutedMonitors, type RoutedMonitor } from './coverage-table.ts';
import { buildConfig, readSettings, type Settings } from './settings.ts';
import { outageFacts } from './subjects.ts';

type Monitors = readonly Omit<RoutedMonitor, 'owner'>[];
type Paging = NonNullable<OwnOnCall['pagedFor']>;

export async function findOwnPaging(db: Queryable, person: Person, nowMs: number): Promise<Paging> {
  return judgePaging(person, await readSettings(db), await selectRoutedMonitors(db, null), nowMs);
}

/** A note for a plan, if no outage would reach some of these people. */
export async function noteUnpaged(
  emails: readonly string[],
  settings: Settings,
  monitors: Monitors,
  nowMs: number,
): Promise<string[]> {
  const each = await mapInSlices(
    settings.known.people.filter(({ email }) => emails.includes(email ?? '')),
    (one) =>
      judgePaging(one, settings, monitors, nowMs) === 'none' ? [one.email ?? one.name] : [],
  );
  const unpaged = each.flat();
  if (unpaged.length === 0) return [];
  return [
    `No outage reaches the personal channels of ${listSome(unpaged)}. To page somebody, name them in the routing, as in person:${unpaged[0]}.`,
  ];
}

/** At any time of the week. */
function judgePaging(
  person: Person,
  settings: Settings,
  monitors: Monitors,
  nowMs: number,
): Paging {
  const times = new Handovers([], settings.tree, nowMs).listTimes([]);
  const each = times.map((atMs) => judgePagingAt(person, settings, monitors, atMs));
  return each.find((one) => one !== 'none') ?? 'none';
}

function judgePagingAt(
  person: Person,
  settings: Settings,
  monitors: Monitors,
  atMs: number,
): Paging {
  if (person.pagedFor === 'all') return 'all';
  const { people, rotations, channels } = settings.known;
  const isSelf = ({ id }: Person): boolean => id === person.id;
  const own = rotations.filter((one) => membersOf(one, people).some(isSelf));
  const standsForSelf = (name: string): boolean => {
    const { kind, id } = parseRecipient(name);
    if (kind === 'rotation') return own.some(({ definition }) => definition.id === id);
    return kind === 'everybody' || (kind === 'person' && id === person.email);
  };
  const plain = buildConfig(settings, [], atMs);
  const byRoute = new Map(
    listOutages(monitors, person).map((facts) => [
      JSON.stringify([listNamed(facts, plain), facts.alerts === null, facts.monitor?.teams]),
      facts,
    ]),
  );
  const outages = [...byRoute.values()];
  const names = [...new Set(outages.flatMap((facts) => listNamed(facts, plain)))];
  const callees = calleesOf(names.map((notify) => ({ notify }))).map(({ name }) => name);
  const config = buildConfig(settings, callees, atMs);
  const rings = outages
    .flatMap((facts) => findReceivers(facts, config))
    .some(({ channel }) => person.channels.some(({ id }) => id === channel));
  if (rings && channels.length > 0 && listVolunteers(people).unrouted.some(isSelf))
    return 'unrouted';
  return rings || names.some(standsForSelf) ? 'routed' : 'none';
}

/** Those of the monitors that they see, or else that of their first. */
function listOutages(monitors: Monitors, { token }: Person) {
  const seen = monitors.filter((one) => holds(token, 'incidents:read', one));
  if (seen.length > 0) return seen.map((one) => outageFacts(one, one.alerts));
  const teams = token.teamRoles.map(({ team }) => team.id);
  return [outageFacts({ id: 'new', group: null, labels: {}, teams }, null)];
}

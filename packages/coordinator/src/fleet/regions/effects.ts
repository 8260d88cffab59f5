/** What a change of one region does to monitors. Pure. */
import { matchRegions, type EnrolledRegion, type RegionPlan } from '@trustmonitor/protocol';
import { requiredOf } from '@trustmonitor/quorum';
import { listSome } from '../../platform/runtime/text.ts';
import { countGroups } from '../drains/rule.ts';

/** Monitors that any change affects alike. */
export interface AlikeMonitors {
  readonly ids: readonly string[];
  readonly regions: string[];
  readonly quorum: string;
  /** The regions that have turned out not to reach their private target. */
  readonly outside: readonly string[];
  readonly teams: readonly string[];
  readonly enabled: boolean;
}

interface Change {
  readonly region: string;
  readonly before: readonly EnrolledRegion[];
  readonly after: readonly EnrolledRegion[];
}

interface Effects extends Pick<RegionPlan, 'quorums' | 'named' | 'summary'> {
  /** The running monitors that would lose their quorum. */
  readonly stranded: readonly string[];
}

type QuorumChange = RegionPlan['quorums'][number];
type Quorum = QuorumChange['before'];

export const listIds = (some: readonly Pick<AlikeMonitors, 'ids'>[]): string[] =>
  some.flatMap(({ ids }) => ids).toSorted();

/** `2 monitors (api, shop)` */
export const describeMonitors = (ids: readonly string[]): string =>
  `${ids.length} ${ids.length === 1 ? 'monitor' : 'monitors'} (${listSome(ids, 3)})`;

const isReachable = ({ required, of }: Quorum): boolean => of > 0 && required <= of;
const writeQuorum = ({ required, of }: Quorum): string => `${required} of ${of}`;

export function findEffects(monitors: readonly AlikeMonitors[], change: Change): Effects {
  const { region } = change;
  const all = monitors.map((one) => {
    const [was, is] = [
      matchRegions(one.regions, change.before),
      matchRegions(one.regions, change.after),
    ];
    const [had, has] = [was, is].map((members) => members.some((it) => it.region === region));
    // A region that a wildcard adds will hardly reach a target that others do not.
    const isOutside = !had && one.outside.length > 0 && !one.regions.includes(region);
    return {
      ...one,
      had,
      has,
      before: findQuorum(one, was),
      after: findQuorum(one, isOutside ? was : is),
    };
  });
  const changed = all.filter(({ before, after }) => before.of !== after.of);
  const alike = Map.groupBy(changed, ({ before, after }) =>
    [before, after].map(writeQuorum).join(),
  );
  const quorums = [...alike.values()].flatMap((same) =>
    same.slice(0, 1).map(({ before, after }) => ({ before, after, monitors: listIds(same) })),
  );
  const named = listIds(all.filter(({ regions }) => regions.includes(region)));
  const gained = listIds(all.filter(({ had, has }) => has && !had));
  const lost = listIds(all.filter(({ had, has }) => had && !has));
  const summary = [
    ...(gained.length === 0
      ? []
      : [
          `${region} will check ${describeMonitors(gained)}, and receive any secrets that they have.`,
        ]),
    ...(lost.length === 0 ? [] : [`${region} will no longer check ${describeMonitors(lost)}.`]),
    ...(quorums.length === 0 ? ['No quorum changes.'] : quorums.map(describeQuorum)),
    named.length === 0
      ? `No monitor names ${region}.`
      : `${region} is named by ${describeMonitors(named)}.`,
  ];
  const stranded = changed.filter(
    (one) => one.enabled && isReachable(one.before) && !isReachable(one.after),
  );
  return { quorums, named, summary, stranded: listIds(stranded) };
}

function findQuorum(
  { quorum, outside }: AlikeMonitors,
  members: readonly EnrolledRegion[],
): Quorum {
  const inside = members.filter(({ region }) => !outside.includes(region));
  return { required: requiredOf(quorum, inside), of: countGroups(inside) };
}

function describeQuorum({ before, after, monitors }: QuorumChange): string {
  const who = describeMonitors(monitors);
  if (!isReachable(after)) return `${who} would have too few regions for a quorum.`;
  const from = isReachable(before) ? `changes from ${writeQuorum(before)} to` : 'becomes';
  const risk =
    after.required === after.of
      ? ' If one voting group is offline, no outage can be confirmed.'
      : '';
  return `The quorum of ${who} ${from} ${writeQuorum(after)}.${risk}`;
}

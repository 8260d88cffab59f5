/** Finds the gaps that a change opens, by surveying what it concerns before and after. */
import { listTraits, listWantedTraits } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectRoutedIncluding,
  selectRoutedMonitors,
  selectRoutedWith,
  type RoutedMonitor,
} from './coverage-table.ts';
import type { Finding } from './gaps.ts';
import { noChannel, SKIPS_ON_CALL, type Problem } from './problems.ts';
import { readSettings, type Settings } from './settings.ts';
import { findStaffProblems } from './staff.ts';
import { keyOf } from './subjects.ts';
import { survey, type Surveyed } from './survey.ts';
import { surveyComposites } from './composites.ts';

/** One side of a change. */
export interface Side {
  /** Only those that the change may write or delete. */
  readonly monitors: readonly RoutedMonitor[];
  /** Null on both sides if the change leaves them alone. */
  readonly settings: Settings | null;
}

export interface Opened extends Finding {
  /** It is about something that the change creates or resumes, so nothing stops reaching a person. */
  readonly isOfNew: boolean;
}

export async function reviewChange(
  db: Queryable,
  before: Side,
  after: Side,
  nowMs: number,
): Promise<Opened[]> {
  if (isSame(before, after)) return [];
  return [
    ...(await reviewRoutes(db, before, after, nowMs)),
    ...(await reviewComposites(db, before, after)),
  ];
}

/** Surveys the composites that the change writes, or whose members it writes. */
async function reviewComposites(db: Queryable, before: Side, after: Side): Promise<Opened[]> {
  const touched = [...before.monitors, ...after.monitors];
  const ids = new Set(touched.map(({ id }) => id));
  const isOther = ({ id }: RoutedMonitor): boolean => !ids.has(id);
  const stored = await selectRoutedIncluding(db, touched.flatMap(listTraits));
  const composites = stored.filter(isOther);
  const wanted = [...composites, ...touched].flatMap(({ rule }) => [rule?.members ?? []].flat());
  const members = await selectRoutedWith(db, listWantedTraits(wanted));
  const others = [...composites, ...members.filter((one) => !one.rule && isOther(one))];
  const earlier = [...others, ...before.monitors];
  const known = new Set((await surveyComposites(earlier)).map(nameFinding));
  const watched = new Set(earlier.filter(({ enabled }) => enabled).map(({ id }) => id));
  return (await surveyComposites([...others, ...after.monitors]))
    .filter((finding) => !known.has(nameFinding(finding)))
    .map((finding) => ({ ...finding, isOfNew: !watched.has(finding.subject?.id ?? '') }));
}

const nameFinding = ({ problem, subject }: Finding): string => `${problem.kind} ${subject?.id}`;

/** A change of monitors alone costs only as much as those monitors. */
async function reviewRoutes(
  db: Queryable,
  before: Side,
  after: Side,
  nowMs: number,
): Promise<Opened[]> {
  const isIdle = after.settings === null && !after.monitors.some(({ enabled }) => enabled);
  if (isIdle) return [];
  const was = before.settings ?? (await readSettings(db));
  const is = after.settings ?? was;
  const isWhole = !isDeepStrictEqual({ ...was, sources: [] }, { ...is, sources: [] });
  const touched = new Set([...before.monitors, ...after.monitors].map(({ id }) => id));
  const all = isWhole ? await selectRoutedMonitors(db, null) : [];
  const others = all.filter(({ id }) => !touched.has(id));
  const look = async (settings: Settings, { monitors }: Side) =>
    (await survey(settings, { monitors: [...others, ...monitors], isWhole }, nowMs)).subjects;
  const earlier = new Map((await look(was, before)).map((one) => [keyOf(one.subject), one]));
  const ofSubjects = (await look(is, after)).flatMap((now) => {
    const then = earlier.get(keyOf(now.subject));
    const isOfNew = then === undefined;
    return listOpened(then, now).map((problem) => ({ problem, subject: now.subject, isOfNew }));
  });
  const known = new Set(findStaffProblems(was).map(({ id }) => id));
  const ofStaff = findStaffProblems(is)
    .filter(({ id }) => !known.has(id))
    .map((problem) => ({ problem, subject: null, isOfNew: false }));
  const unread = listUnread(was, is);
  return [...ofSubjects, ...ofStaff].filter(
    ({ problem }) => !unread.some((id) => problem.id.startsWith(`unreachable/rotation:${id}/`)),
  );
}

function isSame(before: Side, after: Side): boolean {
  const stored = new Map(before.monitors.map((monitor) => [monitor.id, monitor]));
  return (
    isDeepStrictEqual(before.settings, after.settings) &&
    stored.size === after.monitors.length &&
    after.monitors.every((monitor) => isDeepStrictEqual(stored.get(monitor.id), monitor))
  );
}

function listOpened(then: Surveyed | undefined, now: Surveyed): Problem[] {
  // The first monitors of a network come before its first channel.
  if (then === undefined) return now.problems.filter((problem) => problem !== noChannel);
  const reachedNobody = then.problems.some(({ kind }) => kind === 'nobody');
  const isOld = (problem: Problem) =>
    then.problems.some(
      ({ id, fromMs = 0 }) => id === problem.id && fromMs <= (problem.fromMs ?? 0),
    );
  const opened = now.problems
    // A new rotation takes nothing away from those that do not page it yet.
    .filter(({ kind, id }) => kind !== 'not_on_call' || id.startsWith(SKIPS_ON_CALL))
    .filter(({ kind }) => !reachedNobody || kind === 'unknown_escalation')
    .filter((problem) => !isOld(problem));
  return then.pages && now.ifItPaged !== undefined ? [...opened, now.ifItPaged] : opened;
}

/** A new calendar is read only after the change, and looks empty until then. */
function listUnread(was: Settings, is: Settings): string[] {
  const before = new Map(was.known.rotations.map(({ definition }) => [definition.id, definition]));
  return is.known.rotations
    .map(({ definition }) => definition)
    .filter(({ id, ical }) => ical !== undefined && ical !== before.get(id)?.ical)
    .map(({ id }) => id);
}

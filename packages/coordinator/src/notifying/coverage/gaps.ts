/** Gathers the subjects that share a problem into one gap, as a reader may see it. */
import { GAP_KINDS, formatTimestamp, type GapResource } from '@trustmonitor/protocol';
import type { Reach } from '../../platform/teams/index.ts';
import type { Problem } from './problems.ts';
import { keyOf, type Watched } from './subjects.ts';

export interface Finding {
  readonly problem: Problem;
  /** Null for a problem of people or rotations. */
  readonly subject: Watched | null;
}

const NOUNS = { monitors: 'monitor', slos: 'SLO', sources: 'source' } as const;

export interface Reader {
  /** The subjects that they see. */
  readonly reach: Reach;
  /** Whether they may see all people, rotations and channels. */
  readonly seesNames: boolean;
}

/** The alerts that reached nobody because of this finding. `counts`: by `keyOf` their subjects. */
export function countOf(
  { problem, subject }: Finding,
  counts: ReadonlyMap<string, number>,
): number {
  return problem.kind === 'nobody' && subject !== null ? (counts.get(keyOf(subject)) ?? 0) : 0;
}

export function gatherGaps(
  findings: readonly Finding[],
  { reach, seesNames }: Reader,
  counts: ReadonlyMap<string, number> = new Map(),
): GapResource[] {
  const groups = new Map<string, { problem: Problem; subjects: Watched[] }>();
  for (const { problem: whole, subject } of findings) {
    const teams = subject?.facts.monitor?.teams ?? [];
    if (subject === null ? !seesNames : !reach.has({ teams })) continue;
    const problem = seesNames ? whole : withoutNames(whole);
    // Somebody who cannot be reached is one gap, whether they are on call or next.
    const key = problem.kind === 'unreachable' ? (problem.detail ?? problem.id) : problem.id;
    const group = groups.get(key) ?? { problem, subjects: [] };
    if ((problem.fromMs ?? 0) < (group.problem.fromMs ?? 0)) group.problem = problem;
    if (subject !== null && group.subjects.at(-1) !== subject) group.subjects.push(subject);
    groups.set(key, group);
  }
  return [...groups.values()]
    .map(({ problem, subjects }) => showGap(problem, subjects, counts))
    .toSorted((a, b) => GAP_KINDS.indexOf(a.kind) - GAP_KINDS.indexOf(b.kind));
}

function withoutNames({ detail, fix, ...problem }: Problem): Problem {
  if (detail === undefined && fix === undefined) return problem;
  const remedy = fix === undefined ? problem.remedy : 'Add a rotation or a person to `alerts`.';
  return { ...problem, id: problem.kind, remedy };
}

function showGap(
  problem: Problem,
  subjects: readonly Watched[],
  unreached: ReadonlyMap<string, number>,
): GapResource {
  const { id, kind, says, detail, remedy, fromMs, fix } = problem;
  const list = (section: Watched['section']) =>
    subjects.filter((one) => one.section === section).map((one) => one.id);
  const ids = { monitors: list('monitors'), slos: list('slos'), sources: list('sources') };
  const counts = (['monitors', 'slos', 'sources'] as const)
    .map((section) => ({ noun: NOUNS[section], count: ids[section].length }))
    .filter(({ count }) => count > 0)
    .map(({ noun, count }) => `${count} ${noun}${count === 1 ? '' : 's'}`);
  const from = fromMs === undefined ? null : formatTimestamp(fromMs);
  const when = from === null ? '' : ` from ${from.slice(0, 16).replace('T', ' ')} UTC`;
  const lead = says && `${counts.join(' and ')} ${says[subjects.length === 1 ? 0 : 1]}${when}`;
  const owners = [...new Set(subjects.flatMap(({ owner }) => owner ?? []))];
  const unreachedAlerts = subjects.reduce(
    (sum, subject) => sum + countOf({ problem, subject }, unreached),
    0,
  );
  return {
    id,
    kind,
    summary: [lead, detail].filter((part) => part !== undefined).join(': '),
    remedy,
    from,
    ...ids,
    ...(unreachedAlerts > 0 && { unreachedAlerts }),
    ...(owners.length > 0 && { owners }),
    ...(fix && { fix }),
  };
}

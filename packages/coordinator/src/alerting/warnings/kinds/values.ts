/** The values with `changes: warn`. A change is notified once, and regions that lastingly differ are a warning. */
import {
  cleanText,
  identifySource,
  MAX_VALUE_CHARS,
  readTextValues,
  readValueFlaws,
  type Result,
} from '@trustmonitor/protocol';
import {
  warningKind,
  type Judgement,
  type SeenRound,
  type WarningDetails,
  type WarningEvent,
} from '../kind.ts';
import { listReports } from '../values/reports.ts';
import {
  findDisagreement,
  keepOfValue,
  NOTHING,
  trackValue,
  type Reading,
  type Tracked,
} from '../values/track-value.ts';
import { describeDisagreement, describeFinding } from '../values/words.ts';

interface Named {
  readonly name: string;
  /** Of its `from`, so that an edit of that starts afresh. */
  readonly source: string;
}

interface Memory {
  readonly values: readonly (Named & Tracked)[];
  /** Regions whose agents are too old to read values. The others decide without them. */
  readonly unable?: readonly string[];
}

export const VALUES = warningKind<Memory>({
  name: 'values',
  stored: (memory) =>
    memory && {
      values: memory.values.map((one) => ({
        name: one.name,
        source: one.source,
        ...keepOfValue(one),
      })),
    },
  judge: (seen, memory) => {
    const watched = seen.monitor.values?.filter(({ changes }) => changes === 'warn') ?? [];
    if (watched.length === 0 && seen.open.length === 0) return {};
    const named = watched.map(({ name, from }) => ({ name, source: identifySource(from) }));
    return judgeValues(seen, named, memory);
  },
});

function judgeValues(
  seen: SeenRound,
  watched: readonly Named[],
  memory: Memory | undefined,
): Judgement<Memory> {
  const { monitor, round, limitMs, open } = seen;
  const reports = listReports(seen);
  const unable = listUnable(seen, reports, memory);
  const members = round.members.filter(({ region }) => !unable.includes(region));
  const rules = { nowMs: round.closedAt, limitMs, policy: monitor.policy, members };
  const [problems, events]: [WarningDetails[], WarningEvent[]] = [[], []];
  const nameSubject = ({ name, source }: Named): string => `${monitor.id}: ${name} ${source}`;
  const values = watched.map((value) => {
    const before = memory?.values.find((one) => isSame(one, value)) ?? { views: [] };
    const { tracked, finding } = trackValue(before, listReadings(reports, value), rules);
    if (finding !== undefined) events.push(describeFinding(finding, value.name, monitor));
    const subject = nameSubject(value);
    const known = open.find((one) => one.subject === subject);
    const differing = findDisagreement(tracked, rules, known !== undefined);
    if (differing)
      problems.push({ ...describeDisagreement(differing, value.name, monitor), subject });
    else if (differing === undefined && known !== undefined) problems.push(known);
    return { ...tracked, ...value };
  });
  const isEdited = open.some(({ subject }) => !watched.some((one) => nameSubject(one) === subject));
  return {
    memory: values.length === 0 ? undefined : { values, unable },
    problems,
    events,
    resolution: isEdited ? `${monitor.name} was changed` : undefined,
  };
}

const isSame = (a: Named, b: Named): boolean => a.name === b.name && a.source === b.source;

function listReadings(reports: readonly Result[], value: Named): Reading[] {
  return reports.flatMap((report) => {
    const found = readTextValues(report).find((one) => isSame(one, value));
    const { region, round } = report;
    if (found === undefined) {
      const flaw = readValueFlaws(report).find((one) => isSame(one, value));
      return flaw?.why === 'missing' ? { region, round, ...NOTHING } : [];
    }
    // PostgreSQL refuses some characters.
    const [digest, text] = [
      cleanText(found.digest),
      cleanText(found.text.slice(0, MAX_VALUE_CHARS)),
    ];
    return { region, round, digest, text };
  });
}

/** An agent that reads values reports beside each vote that is up, even if all are missing. */
function listUnable(
  { results }: SeenRound,
  reports: readonly Result[],
  { unable = [], values = [] }: Partial<Memory> = {},
): string[] {
  const voters = results.filter(({ final, outcome }) => final && outcome === 'up');
  // A region may have an old agent beside a new one.
  const able = [...reports, ...values.flatMap(({ views }) => views.filter(({ streak }) => streak))];
  return [...new Set([...unable, ...voters.map(({ region }) => region)])].filter(
    (region) => !able.some((one) => one.region === region),
  );
}

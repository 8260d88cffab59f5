/** The top of a report: its result in one sentence, its main figures, and what qualifies them. */
import { excludedIn, excludedMs, intersection, periodIn } from '@trustmonitor/evidence';
import { PPM, describeQualifiers, pickQualifiers } from '@trustmonitor/protocol';
import type { Calendar } from './calendar.ts';
import { creditPpmOf, showCredit, showUptimeOf, toneOf } from './chart.ts';
import type { Figure, Report } from './model.ts';
import { longestOf, type JointOutage } from './outages.ts';
import { hasMetTarget, findGapMs, findLateMs, type Service } from './service.ts';
import {
  capitalise,
  countOf,
  listNames,
  showLength,
  showShare,
  showUptime,
  spell,
} from './words.ts';
import { showCorrectedUptime } from './corrections.ts';

/** From this share of the period on, a late start is named. The appendix always has it. */
const NOTABLE_SHARE = 0.001;

const namesOf = (services: readonly Service[]): string =>
  listNames(
    services.map(({ name }) => name),
    2,
  );
const figureOf = ({ signed }: Service) => signed.predicate.figure;

/** Of those that have a figure. */
const findLowest = (services: readonly Service[]): Service | undefined =>
  services
    .filter((one) => figureOf(one).availabilityPpm !== null)
    .sort((a, b) => (figureOf(a).availabilityPpm ?? 0) - (figureOf(b).availabilityPpm ?? 0))[0];

/** `isComplete`: no service is left out. */
export function stateResult(
  services: readonly Service[],
  outages: readonly JointOutage[],
  isComplete: boolean,
): Report['result'] {
  const lowest = findLowest(services);
  if (services.some(({ signed }) => signed.fault !== null)) {
    const sentence =
      'Do not rely on this report: its signed data fails verification, as the appendix explains.';
    return { sentence, tone: 'bad' };
  }
  const missed = services.filter((one) => hasMetTarget(one) === false);
  const met = services.filter((one) => hasMetTarget(one) === true);
  const [onlyMissed] = missed;
  if (onlyMissed !== undefined)
    return { sentence: stateMissed(onlyMissed, missed, services), tone: 'bad' };
  if (lowest === undefined)
    return { sentence: 'Nothing was measured in this period.', tone: 'plain' };
  const isPerfect = services.every((one) => figureOf(one).downMs === 0);
  const isWhole = !services.some((one) => findGapMs(one) > 0 || isNotable(one, findLateMs(one)));
  const named = met.length > 0 ? met : services;
  const count = outages.filter(
    ({ isPartial, parts }) => !isPartial && parts.some(({ service }) => named.includes(service)),
  ).length;
  const tone = isPerfect || met.length > 0 ? 'good' : 'plain';
  const time = isWhole ? 'the time' : 'the time measured';
  const link = met.length === 0 ? 'with' : 'despite';
  const events = describeEvents(count, isPerfect && isComplete, link);
  const flawless = services.filter((one) => figureOf(one).availabilityPpm === PPM).length;
  if (met.length === 0 && !isPerfect && flawless > 0) {
    const share = `${capitalise(spell(flawless))} of ${spell(services.length)} services`;
    const sentence = `${share} had no downtime; the lowest uptime was ${showUptimeOf(lowest)}, of ${lowest.name}.`;
    return { sentence, tone };
  }
  if (met.length === 0) {
    const share = `${services.length === 1 || isPerfect ? '' : 'at least '}${showUptimeOf(lowest)}`;
    const measured = services.filter((one) => figureOf(one).availabilityPpm !== null);
    const were = measured.length === 1 ? 'was' : 'were';
    return {
      sentence: `${nameAll(measured, services, 'measured')} ${were} available ${share} of ${time}${events}.`,
      tone,
    };
  }
  const who = nameAll(met, services, 'with a target and a figure');
  const when = isWhole ? '' : ' in the time measured';
  return { sentence: `${who} met ${nameTargets(met)}${when}${events}.`, tone };
}

/** Downtime without an incident may be an outage all the same: none can be recorded while the database is away. */
function describeEvents(count: number, isPerfect: boolean, link: string): string {
  if (count > 0) return `, ${link} ${countOf(count, 'outage')}`;
  return isPerfect ? ', without an outage' : '';
}

function nameAll(some: readonly Service[], all: readonly Service[], which: string): string {
  if (some.length === 1) return namesOf(some);
  const who = some.length === 2 ? 'Both services' : `All ${spell(some.length)} services`;
  return some.length === all.length ? who : `${who} ${which}`;
}

function nameTargets(services: readonly Service[]): string {
  const [only, ...others] = new Set(services.map(({ target }) => target?.ppm ?? 0));
  if (only === undefined || others.length > 0) return 'their targets';
  return `${services.length === 1 ? 'its' : 'their'} target of ${showShare(only)}`;
}

function stateMissed(first: Service, missed: readonly Service[], all: readonly Service[]): string {
  const target = nameTargets(missed);
  if (missed.length > 1) {
    const share = `${capitalise(spell(missed.length))} of ${spell(all.length)} services`;
    if (missed.length === all.length) return `${nameAll(missed, all, '')} missed ${target}.`;
    return `${share} missed ${target}: ${listNames(missed.map(({ name }) => name))}.`;
  }
  const uptime = showUptime(first.judgedPpm, first.target?.ppm ?? null);
  const terms = first.judgedPpm === figureOf(first).availabilityPpm ? '' : ' by the agreed terms';
  const met = all.filter((one) => hasMetTarget(one) === true).length;
  const others =
    met === 0 ? '' : `; ${countOf(met, 'other service')} met ${met === 1 ? 'its own' : 'theirs'}`;
  return `${first.name} missed ${target}, with an uptime of ${uptime}${terms}${others}.`;
}

/** `isComplete`: no service is left out. */
export function listFigures(
  services: readonly Service[],
  outages: readonly JointOutage[],
  isComplete: boolean,
): Figure[] {
  const [first, ...others] = services;
  if (first === undefined) return [];
  const lowest = findLowest(services) ?? first;
  const isEven = services.every((one) => showUptimeOf(one) === showUptimeOf(lowest));
  const target = lowest.target === null ? [] : [`target ${showShare(lowest.target.ppm)}`];
  const whose = others.length === 0 ? [] : [isEven ? 'all services' : lowest.name];

  const down = outages.filter(({ isPartial }) => !isPartial);
  const longest = showLength(down.reduce((most, one) => Math.max(most, longestOf(one)), 0));
  const windows = services.flatMap(({ signed: { predicate } }) =>
    excludedIn(predicate).map((window) => intersection(window, periodIn(predicate))),
  );
  const plannedMs = excludedMs(
    { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER },
    windows.filter(({ fromMs, toMs }) => fromMs < toMs),
  );
  const { countedMs, downMs } = figureOf(lowest);
  const hasOnlyOtherDowntime = down.length === 0 && downMs > 0;
  const plain = (label: string, value: string, note: string): Figure => ({
    label,
    value,
    note,
    tone: 'plain',
  });
  return [
    {
      label: isEven ? 'Uptime' : 'Lowest uptime',
      value: showUptimeOf(lowest),
      note: [...whose, ...target, ...qualifyUptime(isEven ? services : [lowest])].join('; '),
      tone: toneOf(lowest),
    },
    others.length === 0 || hasOnlyOtherDowntime
      ? plain(
          'Downtime',
          countedMs === 0 ? '–' : showLength(downMs),
          hasOnlyOtherDowntime ? whose.join('') : countOf(down.length, 'outage'),
        )
      : plain(
          'Outages',
          String(down.length || 'None'),
          down.length === 0 ? '' : `${down.length === 1 ? 'it' : 'the longest'} lasted ${longest}`,
        ),
    plain(
      'Planned maintenance',
      showLength(plannedMs),
      plannedMs === 0 ? '' : 'not counted as downtime',
    ),
    ...stateCredit(services, isComplete).map(([value, note]) => plain('Credit', value, note)),
  ];
}

/** What stands beside the uptime that these services share. */
function qualifyUptime(services: readonly Service[]): string[] {
  const gap = describeQualifiers(pickQualifiers(Math.max(...services.map(findGapMs))));
  const [corrected, ...others] = new Set(services.map(showCorrectedUptime));
  return corrected && others.length === 0 ? [...gap, `${corrected} as corrected`] : gap;
}

/** Nothing where no service has an SLA. It speaks for the whole report, so it waits until the terms are applied to all. */
function stateCredit(
  services: readonly Service[],
  isComplete: boolean,
): [value: string, note: string][] {
  const promised = services.filter(({ target }) => target !== null && target.source !== 'slo');
  if (promised.length === 0) return [];
  const decided = services.flatMap((one) => creditPpmOf(one) ?? []);
  const isOpen = promised.some(({ signed }) => signed.predicate.sla === undefined);
  if (decided.length === 0 || isOpen || !isComplete) return [['–', 'not decided by this report']];
  const due = services.filter((one) => (creditPpmOf(one) ?? 0) > 0);
  if (due.length === 0) return [['None', 'by the agreed terms']];
  const most = Math.max(...decided);
  const value = `${due.every((one) => creditPpmOf(one) === most) ? '' : 'up to '}${showCredit(most)}`;
  if (services.length === 1) return [[value, 'of the monthly fee']];
  return [
    [value, `of the fee for ${due.length === 1 ? namesOf(due) : countOf(due.length, 'service')}`],
  ];
}

function isNotable({ signed }: Service, ms: number): boolean {
  const { fromMs, toMs } = periodIn(signed.predicate);
  return ms > NOTABLE_SHARE * (toMs - fromMs);
}

function isChanged({ signed }: Service): boolean {
  const rules = (signed.predicate.history?.revisions ?? []).map(
    ({ check, intervalMs, policy, regions }) =>
      JSON.stringify([check, intervalMs, policy, regions]),
  );
  return new Set(rules).size > 1;
}

export function listNotes(services: readonly Service[], { showDay }: Calendar): string[] {
  const of = (some: readonly Service[]): string =>
    some.length === services.length ? '' : ` of ${namesOf(some)}`;
  const late = services.filter((one) => isNotable(one, findLateMs(one)));
  const starts = new Set(
    late.map(({ signed }) =>
      showDay(Date.parse(signed.predicate.history?.revisions[0]?.since ?? '')),
    ),
  );
  const gaps = services.filter((one) => findGapMs(one) > 0);
  const stricter = services.filter((one) => one.judgedPpm !== figureOf(one).availabilityPpm);
  const changed = services.filter(isChanged);
  const began = starts.size === 1 ? `on ${[...starts].join()}` : 'later than the period';
  const missing = `${gaps.length > 1 ? 'up to ' : ''}${showLength(Math.max(0, ...gaps.map(findGapMs)))}`;
  const notes = [
    [late, `Monitoring${of(late)} began ${began}; the time before is not counted.`],
    [gaps, `Measurements${of(gaps)} are missing for ${missing}, which the uptime leaves out.`],
    [
      stricter,
      `For the target and the credit${of(stricter)}, time that was not measured as agreed counts as downtime.`,
    ],
    [changed, `The checks${of(changed)} were changed in this period; the appendix says how.`],
  ] as const;
  return notes.flatMap(([some, note]) => (some.length === 0 ? [] : note));
}

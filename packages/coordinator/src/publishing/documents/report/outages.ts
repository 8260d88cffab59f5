/** The list of a report's outages. Its times add up to each service's downtime. */
import type { Span } from '@trustmonitor/evidence';
import { describeUnsigned } from '@trustmonitor/protocol';
import type { Calendar } from './calendar.ts';
import type { Outage } from './measure.ts';
import type { OutageRow } from './model.ts';
import type { Service } from './service.ts';
import { listNames, showLength } from './words.ts';
import { describeMark } from './corrections.ts';

/** The outages of an incident group are one to the reader. */
export interface JointOutage extends Span {
  readonly cause: string;
  readonly isPartial: boolean;
  readonly parts: readonly (Outage & { readonly service: Service })[];
}

/** The notes above the list have them all. */
const MOST_MARKS = 5;

const RESTS = {
  maintenance: 'Its time within planned maintenance is not counted.',
  outside: 'Only its time within this period is counted.',
};

/** Oldest first. */
export function joinOutages(services: readonly Service[]): JointOutage[] {
  const all = services
    .flatMap((service) => service.outages.map((outage) => ({ ...outage, service })))
    .sort((a, b) => a.fromMs - b.fromMs);
  const turns = new Map<string, number>();
  const rows = Map.groupBy(all, ({ service, incident, isPartial }) => {
    const key = `${isPartial} ${service.causes.get(incident)?.group ?? incident}`;
    // A row has one length for a service, so its second outage begins another row.
    const own = `${key} ${service.signed.predicate.monitor}`;
    turns.set(own, (turns.get(own) ?? 0) + 1);
    return `${key} ${turns.get(own)}`;
  });
  return [...rows.values()].map((parts) => {
    const causes = parts.flatMap(({ service, incident }) => service.causes.get(incident) ?? []);
    return {
      fromMs: Math.min(...parts.map(({ fromMs }) => fromMs)),
      toMs: Math.max(...parts.map(({ toMs }) => toMs)),
      cause: (causes.find(({ isStated }) => isStated) ?? causes[0])?.text ?? '',
      isPartial: parts.every(({ isPartial }) => isPartial),
      parts,
    };
  });
}

export const longestOf = ({ parts }: JointOutage): number =>
  Math.max(...parts.map(({ lastedMs }) => lastedMs));

export function listOutages(
  services: readonly Service[],
  outages: readonly JointOutage[],
  { showTime }: Calendar,
): OutageRow[] {
  const rows = outages.map((outage): OutageRow => {
    const { fromMs, cause, isPartial, parts } = outage;
    const seen = new Set(
      parts.map(({ service, incident }) => service.causes.get(incident)?.seen ?? ''),
    );
    const remarks = [
      ...parts
        .map(({ service, incident }) => describeMark(service, incident))
        .filter(Boolean)
        .slice(0, MOST_MARKS),
      ...(seen.size === 1 ? seen : []),
      isPartial ? 'It failed only in some places, which is not counted as downtime.' : '',
      describeUnobserved(parts.map(({ unobservedMs }) => unobservedMs)),
      describeAssumed(parts.map(({ assumedMs }) => assumedMs)),
      ...new Set(
        parts.map(({ unsigned }) => (unsigned === null ? '' : describeUnsigned(unsigned))),
      ),
      ...parts.map(({ incident, hasOwnFile }) => (hasOwnFile ? describeOwnFile(incident) : '')),
      ...new Set(parts.map(({ rest }) => (rest === null ? '' : RESTS[rest]))),
    ];
    return {
      when: showTime(fromMs),
      services: nameServices(
        parts.map(({ service }) => service),
        services,
      ),
      cause,
      remark: remarks.filter((remark) => remark !== '').join(' '),
      lasted: showLongest(parts.map(({ lastedMs }) => lastedMs)),
    };
  });
  const others = services.filter((service) => findUnlistedMs(service) > 0);
  if (others.length === 0) return rows;
  const cause = 'Failures that were brief, or whose details could not be recorded.';
  const lasted = showLongest(others.map(findUnlistedMs));
  const remark = 'Their total counts as downtime.';
  return [
    ...rows,
    { when: 'Other times', services: nameServices(others, services), cause, remark, lasted },
  ];
}

const describeOwnFile = (incident: string): string =>
  `Its signed record is a separate file: ask for the evidence of incident ${incident}.`;

const describeUnobserved = (lengthsMs: readonly number[]): string =>
  lengthsMs.some((ms) => ms > 0)
    ? `For ${showLongest(lengthsMs)} more, the service was not observed, which is not counted.`
    : '';

const describeAssumed = (lengthsMs: readonly number[]): string =>
  lengthsMs.some((ms) => ms > 0)
    ? `The service was not observed for ${showLongest(lengthsMs)} of this time, so the outage may have been shorter.`
    : '';

const nameServices = (some: readonly Service[], all: readonly Service[]): string =>
  some.length === all.length && all.length > 2
    ? 'All services'
    : listNames(some.map(({ name }) => name));

function showLongest(lengthsMs: readonly number[]): string {
  const longest = showLength(Math.max(...lengthsMs));
  return lengthsMs.every((ms) => showLength(ms) === longest) ? longest : `up to ${longest}`;
}

/** The downtime that belongs to no outage. Beside an outage, less than a second of it is only rounding. */
function findUnlistedMs({ signed, outages }: Service): number {
  const listedMs = outages.reduce((sum, one) => sum + (one.isPartial ? 0 : one.lastedMs), 0);
  const restMs = signed.predicate.figure.downMs - listedMs;
  return listedMs > 0 && restMs < 1_000 ? 0 : restMs;
}

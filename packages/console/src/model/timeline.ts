/**
 * An incident's events in order, each with the time since the first failure: votes, verdicts,
 * signed records, cosignatures and notifications.
 */
import {
  isPush,
  dateStep,
  CORRECTION_NAMES,
  readCorrection,
  readGapNote,
  type IncidentDetail,
  type RoundDetail,
  type TimelineEntry,
  type Verdict,
  type Correction,
} from '@trustmonitor/protocol';
import { channelNameOf } from './channel-name.ts';
import type { ReadRecord } from './statement.ts';
import { capitalised, duration, plural, regionShare, withLocalTimes } from './words.ts';

type EventKind = (typeof ORDER)[number];

export interface TimelineEvent {
  readonly at: string;
  /** Since the first failure; null if the votes have expired. */
  readonly afterMs: number | null;
  readonly kind: EventKind;
  readonly tone: Verdict | null;
  readonly title: string;
  readonly detail: string;
  /** An end that no record has. */
  readonly isUnsigned?: true;
}

export interface TimelineParts {
  readonly incident: IncidentDetail;
  readonly records: readonly ReadRecord[];
  /** The recorded rounds and the first failing one, unless expired. */
  readonly rounds: readonly RoundDetail[];
  readonly nameOf?: (actor: string) => string;
}

type Bare = Omit<TimelineEvent, 'afterMs'>;

export function timelineOf(parts: TimelineParts): TimelineEvent[] {
  const first = unsignedStart(parts.incident) ?? firstFailure(parts.rounds);
  const events: Bare[] = [
    ...(first === null ? [] : [first]),
    ...unsignedEnd(parts.incident),
    ...roundEvents(parts.records),
    ...parts.records
      .filter(({ predicate }) => readCorrection(predicate) === null)
      .map((record) => recordEvent(record, parts.incident)),
    ...(parts.incident.corrections ?? []).map(correctionEvent),
    ...parts.records.flatMap(witnessEvent),
    ...parts.incident.timeline.flatMap((entry) => eventsOfEntry(entry, parts.nameOf)),
  ];
  const zero = first === null ? null : Date.parse(first.at);
  return events
    .map((event) => ({ ...event, afterMs: zero === null ? null : Date.parse(event.at) - zero }))
    .toSorted((a, b) => a.at.localeCompare(b.at) || rank(a.kind) - rank(b.kind));
}

/** The order of events with equal times. */
const ORDER = [
  'failed',
  'round',
  'record',
  'resolved',
  'notified',
  'waiting',
  'witnessed',
  'acknowledged',
  'note',
] as const;
const rank = (kind: EventKind): number => ORDER.indexOf(kind);

/** Whether results from a gap showed it only after its end. */
export function wasFoundOver(
  { alerts, unsigned, resolvedAt }: IncidentDetail,
  [opening]: readonly ReadRecord[],
): boolean {
  if (alerts.length > 0 || resolvedAt === null) return false;
  return opening === undefined ? unsigned === 'all' : opening.recordedAt > resolvedAt;
}

/** No recorded round has it. */
function unsignedStart(incident: IncidentDetail): Bare | null {
  if (incident.unsigned === undefined || incident.unsigned === 'end') return null;
  return {
    at: incident.beganAt,
    kind: 'failed',
    tone: 'down',
    title: 'First failure',
    detail: '',
  };
}

/** Of an incident without records. */
function unsignedEnd(incident: IncidentDetail): Bare[] {
  const at = incident.endedAt;
  if (incident.unsigned !== 'all' || at === null) return [];
  return incident.unobservedFrom === undefined
    ? [{ at, kind: 'resolved', tone: 'up', title: 'Recovered', detail: '', isUnsigned: true }]
    : [
        {
          at,
          kind: 'resolved',
          tone: 'unknown',
          title: 'No longer observed',
          detail: '',
          isUnsigned: true,
        },
      ];
}

/** The arrival of the first `down` result, by the coordinator's clock. One from a gap arrives after its round's end. */
function firstFailure(rounds: readonly RoundDetail[]): Bare | null {
  const failures = rounds
    .flatMap(({ results, closedAt }) =>
      results.map((one) => (one.receivedAt > closedAt ? { ...one, receivedAt: closedAt } : one)),
    )
    .filter(({ result, counted }) => counted && result.outcome === 'down')
    .toSorted((a, b) => a.receivedAt.localeCompare(b.receivedAt));
  const [first] = failures;
  if (first === undefined) return null;
  const { result, receivedAt } = first;
  return {
    at: receivedAt,
    kind: 'failed',
    tone: 'down',
    title: isPush(result) ? 'First failure' : `First failure, from ${result.region}`,
    detail: isPush(result) ? withLocalTimes(result.failure?.detail ?? '') : '',
  };
}

const VOTE_LABELS = [
  ['down', 'down'],
  ['up', 'up'],
  ['abstain', 'no vote'],
] as const;

function roundEvents(records: readonly ReadRecord[]): Bare[] {
  const seen = new Set<string>();
  return records.flatMap(({ predicate }) =>
    predicate.rounds.flatMap((round): Bare[] => {
      if (seen.has(round.round)) return [];
      seen.add(round.round);
      const votes = predicate.votes.filter((vote) => vote.round === round.round);
      const parts = VOTE_LABELS.flatMap(([cast, label]) => {
        const regions = votes.filter(({ vote }) => vote === cast).map(({ region }) => region);
        return regions.length === 0 ? [] : `${label}: ${regions.join(', ')}`;
      });
      return [
        {
          at: round.closedAt,
          kind: 'round',
          tone: round.verdict,
          title: `${capitalised(round.verdict)} in one check`,
          detail: parts.join('; '),
        },
      ];
    }),
  );
}

const RECORD_TITLES: Readonly<Record<ReadRecord['step'], (record: ReadRecord) => string>> = {
  open: ({ predicate }) => {
    if (predicate.members.every(isPush)) return `${capitalised(predicate.verdict)} confirmed`;
    const last = predicate.rounds.at(-1)?.round;
    const down = predicate.votes.filter(({ round, vote }) => round === last && vote === 'down');
    return `${capitalised(predicate.verdict)} confirmed by ${regionShare(down.length, predicate.members.length)}`;
  },
  update: ({ predicate }) => `Changed to ${predicate.verdict}`,
  resolve: () => 'Recovered',
  amend: ({ predicate }) =>
    /^(paused|deleted): the monitor /.test(predicate.amendment?.reason ?? '')
      ? 'No longer observed'
      : 'Resolved manually',
};

function recordEvent(record: ReadRecord, { unobservedFrom }: IncidentDetail): Bare {
  const { step, recordedAt, predicate } = record;
  const at = dateStep(recordedAt, predicate.rounds.at(-1)?.closedAt);
  if (step === 'resolve' && unobservedFrom !== undefined) {
    const title = `No longer observed from ${unobservedFrom.join(', ')}`;
    return { at, kind: 'resolved', tone: 'unknown', title, detail: '' };
  }
  const note = readGapNote(predicate);
  if (
    note?.kind === 'restated' &&
    note.to !== null &&
    predicate.resolvedAt === predicate.recordedAt
  )
    return {
      at: note.to,
      kind: 'resolved',
      tone: 'up',
      title: 'Recovered',
      detail: 'Found after a monitoring gap',
    };
  if (note !== null) {
    const detail =
      note.kind === 'unobserved'
        ? `${duration(note.totalMs)} not observed`
        : (predicate.amendment?.reason ?? '');
    return { at, kind: 'note', tone: null, title: 'Noted in the evidence', detail };
  }
  const isEnd = step === 'resolve' || step === 'amend';
  return {
    at,
    kind: isEnd ? 'resolved' : 'record',
    tone: isEnd ? 'up' : predicate.verdict,
    title: RECORD_TITLES[step](record),
    detail: predicate.amendment?.reason ?? '',
  };
}

function correctionEvent({ at, kind, reason }: Correction): Bare {
  const title = kind === null ? 'Correction undone' : `Marked as ${CORRECTION_NAMES[kind]}`;
  return { at, kind: 'note', tone: null, title, detail: reason };
}

/** Witnesses sign whole seconds, so the time is clamped to that of the record. */
function witnessEvent({ recordedAt, log }: ReadRecord): Bare[] {
  if (log === null) return [];
  const { index, cosignedAt, witnesses } = log;
  const names = witnesses.map((witness) => witness.split('/').at(-1) ?? witness);
  return [
    {
      at: new Date(Math.max(Date.parse(cosignedAt), Date.parse(recordedAt))).toISOString(),
      kind: 'witnessed',
      tone: null,
      title: `Evidence sealed (${plural(names.length, 'signature')})`,
      detail: `entry ${index} of the log · ${names.join(', ')}`,
    },
  ];
}

const MESSAGES: Readonly<Record<string, string>> = {
  'incident.opened': 'outage',
  'incident.resolved': 'recovery',
  'alerts.grouped': 'with other alerts',
};

export function eventsOfEntry(entry: TimelineEntry, nameOf = (actor: string) => actor): Bare[] {
  switch (entry.type) {
    case 'recorded':
      // Shown from the record itself, which has more detail.
      return [];
    case 'acknowledged':
    case 'unacknowledged':
    case 'noted': {
      const noted = entry.public ? 'Status update' : 'Note';
      const what = { acknowledged: 'Acknowledged', unacknowledged: 'Unacknowledged', noted };
      const minutes = Math.round(
        (Date.parse(entry.until ?? entry.at) - Date.parse(entry.at)) / 60_000,
      );
      const length = minutes > 0 ? ` for ${duration(minutes * 60_000)}` : '';
      const title = `${what[entry.type]} by ${nameOf(entry.actor)}${length}`;
      const kind = entry.type === 'acknowledged' ? entry.type : 'note';
      return [{ at: entry.at, kind, tone: null, title, detail: entry.note ?? '' }];
    }
    case 'notified': {
      const { at, message, state, attempts, lastError } = entry;
      const words = {
        delivered: 'Notified',
        pending: 'Not delivered yet to',
        given_up: 'Could not notify',
      };
      const tries = attempts > 1 ? `${attempts} attempts` : '';
      return [
        {
          at,
          kind: state === 'delivered' ? 'notified' : 'waiting',
          tone: state === 'given_up' || (state === 'pending' && lastError !== null) ? 'down' : null,
          title: `${words[state]} ${channelNameOf(entry)}`,
          detail: [
            MESSAGES[message] ?? message.split('.').at(-1),
            tries,
            state === 'delivered' ? '' : (lastError ?? ''),
          ]
            .filter(Boolean)
            .join(' · '),
        },
      ];
    }
  }
}

const MILESTONES = [
  ['failed', 'First failure'],
  ['record', 'Confirmed'],
  ['notified', 'Notified'],
  ['witnessed', 'Evidence sealed'],
  ['acknowledged', 'Acknowledged'],
  ['resolved', 'Resolved'],
] as const;

/** The first event of each kind, in the order of time. Those that are not reached come last; a withdrawn acknowledgement is one. */
export function milestonesOf(events: readonly TimelineEvent[], isAcknowledged: boolean) {
  const placeOf = (event: TimelineEvent | undefined) =>
    event ? events.indexOf(event) : events.length;
  return MILESTONES.map(([kind, name]) => ({
    kind,
    name,
    event:
      kind === 'acknowledged' && !isAcknowledged
        ? undefined
        : events.find((one) => one.kind === kind),
  })).toSorted((a, b) => placeOf(a.event) - placeOf(b.event));
}

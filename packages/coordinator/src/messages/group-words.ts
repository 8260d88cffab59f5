/** What the message of one outage says about the others of its group. */
import type { Item, OtherMembers, SharedEnd } from '@trustmonitor/alerting';
import type { Fact, Story } from '@trustmonitor/channels';
import { formatSpan, formatTimestamp } from '@trustmonitor/protocol';
import { MAX_TITLE, writeHeadline } from './headline.ts';
import type { LocalTime } from './local-time.ts';
import { fact, findStart, measureSpan, type Span } from './story-facts.ts';

export interface GroupFields {
  /** Its incident group, and why it is a member. Absent while it is alone. */
  readonly group?: Item['group'];
  /** Both for a channel that gets one message for the whole group. */
  readonly others?: OtherMembers;
  readonly end?: SharedEnd;
  /** Its only news is that others have joined. */
  readonly isSummary?: true;
}

export const countOthers = (count = 0): string =>
  count === 0 ? '' : `, and ${count} ${count === 1 ? 'monitor' : 'monitors'} with it`;

const [ALSO_DOWN, NOT_UP] = ['Also down', 'Not up yet'];

export const isGroupFact = ({ label }: Fact): boolean => label === ALSO_DOWN || label === NOT_UP;

export function listOthers({ others }: GroupFields, isOver: boolean): Fact[] {
  if (others === undefined || others.monitors.length === 0) return [];
  const names = others.monitors.map(({ name }) => name).join(', ');
  const more = others.down - others.monitors.length;
  return [fact(isOver ? NOT_UP : ALSO_DOWN, more > 0 ? `${names} and ${more} more` : names)];
}

/** Few enough for two more parts of an SMS. */
const MAX_IN_TEXT = 5;

/** An SMS has only titles, so the names are one too. */
function nameOthersInText({ others }: GroupFields, isOver: boolean): Pick<Story, 'otherTitles'> {
  const named = others && { ...others, monitors: others.monitors.slice(0, MAX_IN_TEXT) };
  const facts = named ? listOthers({ others: named }, isOver) : [];
  return { otherTitles: facts.map(({ label, value }) => `${label}: ${value}`) };
}

/** A summary makes no sound. */
export const describeSummary = (message: GroupFields): Partial<Story> =>
  message.isSummary ? { isQuiet: true, ...nameOthersInText(message, false) } : {};

/** For one monitor, and for several. */
const ENDINGS = {
  paused: ['was paused', 'were paused'],
  deleted: ['was deleted', 'were deleted'],
  closed: ['was resolved manually', 'were resolved manually'],
  unobserved: ['is no longer observed', 'are no longer observed'],
} as const;

/** `shop is up again after 5 min, and 1 monitor with it; blog was paused`. Null if the alert's own words say more. */
export function describeSharedEnd(
  message: GroupFields & Span & { readonly reason: string },
  time: LocalTime,
): Pick<Story, 'title' | 'lead' | 'facts' | 'isStillFailing' | 'otherTitles'> | null {
  const { end, others: { down = 0 } = {} } = message;
  const up = end?.monitors.find(({ how }) => how === 'recovered');
  if (end === undefined || (!up && end.monitors.reduce((sum, { count }) => sum + count, down) < 2))
    return null;
  const ownStartMs = Date.parse(findStart(message));
  const startMs = Math.min(ownStartMs, end.sinceMs);
  const ownMs = measureSpan(message, message.at);
  const length = formatSpan(ownStartMs - startMs + ownMs + end.laterMs);
  const rest = end.monitors.flatMap(({ how, count, first: { name } }) => {
    if (how === 'recovered') return [];
    return count === 1
      ? `${name} ${ENDINGS[how][0]}`
      : `${name} and ${count - 1} more ${ENDINGS[how][1]}`;
  });
  const notUp = down > 0 ? [`${down} more ${down === 1 ? 'is' : 'are'} not up yet`] : [];
  const lead = `The outage began at ${time.show(formatTimestamp(startMs))}: ${time.convert(message.reason)}`;
  const isStillFailing = end.monitors.some(({ how }) => how === 'unobserved');
  const words = { lead, isStillFailing, ...(down > 0 && nameOthersInText(message, true)) };
  const lasted = fact('Lasted', length);
  if (!up) return { ...words, title: [...rest, ...notUp].join('; '), facts: [lasted] };
  // The title has the length of the group's outage, and reports have each monitor's own.
  const isPart = up.count > 1 && up === end.monitors[0] && formatSpan(ownMs) !== length;
  const ownPart = isPart
    ? [fact('Of that', `${up.first.name} was down for ${formatSpan(ownMs)}`)]
    : [];
  const tail = [countOthers(up.count - 1), ...notUp].join('; ');
  const whole = `is up again after ${length}${tail}`;
  // Without its last clause the title would be an all-clear, so the length gives way.
  const isTight = down > 0 && `${up.first.name} ${whole}`.length > MAX_TITLE;
  const { title, facts } = writeHeadline(up.first.name, isTight ? `is up again${tail}` : whole);
  return {
    ...words,
    title: [title, ...rest].join('; '),
    facts: [...facts, ...(isTight ? [lasted] : []), ...ownPart],
  };
}

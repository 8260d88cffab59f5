/** What a wording can say. It is all in the standard text, so a template reveals nothing more. docs/reference/channels.md lists it. */
import { isRecovery, linesOf, type Fact, type Story } from '@trustmonitor/channels';
import { cleanText, type Timestamp } from '@trustmonitor/protocol';
import { isGroupFact } from '../group-words.ts';
import { isFlapping } from '../kinds/flapping.ts';
import { isIncident, type IncidentMessage } from '../kinds/incident.ts';
import { findMonitor } from '../kinds/which-monitor.ts';
import type { LocalTime } from '../local-time.ts';
import { findStart, formatLength, isAckFact } from '../story-facts.ts';
import type { SingleMessage } from '../story.ts';

export const WORDING_KINDS = ['outage', 'flapping', 'warning', 'notice'] as const;
/** `ended`: the alert is closed, but that is no all-clear. */
export const STATUSES = ['firing', 'acknowledged', 'resolved', 'ended'] as const;

export type Variables = {
  readonly kind: (typeof WORDING_KINDS)[number];
  readonly status: (typeof STATUSES)[number];
  readonly severity: Story['severity'];
  readonly reminder: boolean;
  readonly title: string;
  readonly text: string;
  readonly facts: readonly Pick<Fact, 'label' | 'value'>[];
  readonly monitor: Readonly<Record<'id' | 'name' | 'target' | 'group', string | null>>;
  readonly reason: string | null;
  readonly since: Timestamp;
  readonly at: Timestamp;
  readonly duration: string;
};

/** Links, who has the alert, and what else is down. They stay below an own text. */
export const isKept = (fact: Fact): boolean =>
  fact.link !== undefined || isAckFact(fact) || isGroupFact(fact);

/** One line each, so that only the template itself can begin a line. Liquid takes an empty text for true. */
const toLine = (text = ''): string | null => cleanText(text) || null;

export function listVariables(story: Story, message: SingleMessage, time: LocalTime): Variables {
  const facts = story.facts.filter((fact) => !isKept(fact));
  const monitor = findMonitor(message);
  const { notifiedAt } = message as Pick<IncidentMessage, 'notifiedAt'>;
  const span = isIncident(message) ? message : { ...story, ...(notifiedAt && { notifiedAt }) };
  const kind = readKind(message);
  const reason = kind !== 'notice' && 'reason' in message ? message.reason : undefined;
  return {
    kind,
    status: readStatus(story, message),
    severity: story.severity,
    reminder: /\.(?:reminder|escalated)$/.test(message.type),
    title: cleanText(story.title),
    text: linesOf({ ...story, facts, links: [] }).join('\n'),
    facts: facts.map(({ label, value }) => ({ label: cleanText(label), value: cleanText(value) })),
    monitor: {
      id: toLine(monitor?.id),
      name: toLine(monitor?.name ?? nameSubject(message)),
      target: toLine(monitor?.target),
      group: toLine(monitor?.group),
    },
    reason: toLine(time.convert(reason ?? '')),
    since: findStart(span),
    at: story.at,
    duration: formatLength(span),
  };
}

/** For what is no monitor: an SLO, the alert of a source, or the monitoring itself. */
function nameSubject(message: SingleMessage): string {
  if ('slo' in message) return message.name;
  return 'monitor' in message ? message.monitor.name : 'TrustMonitor';
}

function readKind(message: SingleMessage): Variables['kind'] {
  if (isIncident(message)) return 'outage';
  if (isFlapping(message)) return 'flapping';
  return 'monitor' in message ? 'warning' : 'notice';
}

function readStatus(story: Story, message: SingleMessage): Variables['status'] {
  if (story.alert === 'acknowledge') return 'acknowledged';
  if (story.alert !== 'close') return 'firing';
  return isRecovery(story) && (!isIncident(message) || isAllClear(message)) ? 'resolved' : 'ended';
}

/** Checks have seen it up, and with it all that the message speaks for. */
function isAllClear({ verdict, trace, others, end }: IncidentMessage): boolean {
  if ((others?.down ?? 0) > 0 || (trace === null && verdict !== 'up')) return false;
  return end?.monitors.every(({ how }) => how === 'recovered') ?? true;
}

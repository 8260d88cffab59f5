/**
 * A story is a message in a format-neutral form: title, facts, links. It is plain text with untrusted
 * parts, which each format must escape. Pure.
 */
import { isWorse, rateWords, severityOf, type Severity } from '@trustmonitor/alerting';
import type { Timestamp } from '@trustmonitor/protocol';
import { anomalyKey, burnKey } from './facts.ts';
import type { IncidentMessage } from './incident-message.ts';
import {
  isWarning,
  type FlappingMessage,
  type GroupMessage,
  type WithheldMessage,
} from './message.ts';
import type { Message } from './announce.ts';
import {
  commonOf,
  timeFacts,
  fact,
  formatUtc,
  markOf,
  runbookFacts,
  runbookOf,
  factIf,
  linksTo,
  listFact,
  type Fact,
  type Link,
  type Story,
} from './story-facts.ts';
import type {
  AnomalyMessage,
  WarningMessage,
  SloMessage,
  FlagMessage,
  MonitoringMessage,
  NoticeMessage,
} from './payloads.ts';

/** One story per alert, for receivers that track alerts individually. */
export function storiesOf(message: Message): Story[] {
  return message.type === 'alerts.grouped' ? message.alerts.map(storyOf) : [storyOf(message)];
}

export function storyOf(message: Message): Story {
  if (isWarning(message)) return ofWarning(message);
  switch (message.type) {
    case 'incident.opened':
    case 'incident.escalated':
    case 'incident.updated':
    case 'incident.reminder':
    case 'incident.acknowledged':
    case 'incident.resolved':
      return ofIncident(message);
    case 'monitor.flapping':
    case 'monitor.settled':
      return ofFlapping(message);
    case 'alerts.grouped':
      return ofGroup(message);
    case 'monitoring.unknown':
    case 'monitoring.restored':
      return ofUnknown(message);
    case 'monitoring.failing':
    case 'monitoring.recovered':
      return ofNotice(message);
    case 'slo.burning':
    case 'slo.recovered':
      return ofSlo(message);
    case 'monitoring.gap':
      return {
        ...ofTest(message),
        severity: 'warning',
        links: linksTo({ Runbook: message.links.runbook }),
      };
    case 'monitoring.agents_flagged':
      return ofFlags(message);
    case 'monitor.anomalous':
    case 'monitor.normal':
      return ofAnomaly(message);
    case 'alert.withheld':
      return ofWithheld(message);
    default:
      return ofTest(message);
  }
}

function ofIncident(message: IncidentMessage): Story {
  const { monitor, verdict, reason, links, runbook, trace, type } = message;
  const isOver = type === 'incident.resolved';
  return {
    ...commonOf(message, isOver),
    reason: isOver ? `was ${reason}` : reason,
    facts: [
      fact('Monitor', monitor.name),
      fact('Target', monitor.target),
      fact('Verdict', verdict),
      ...(isOver ? [] : agreement(message)),
      fact(isOver ? 'Original reason' : 'Reason', reason),
      // Missing in messages from older coordinators.
      ...factIf('Cause', message.cause),
      ...factIf('Users', message.users),
      ...listFact('Changed', message.changes, '; '),
      ...timeFacts(message, isOver),
      ...runbookFacts(runbook),
    ],
    links: linksTo({
      Incident: links.incident,
      Proof: links.evidence,
      Runbook: runbookOf(message),
      Dashboard: links.dashboard,
      Trace: trace?.url,
    }),
    command: message.verify,
    severity: severityOf(verdict),
    alert: isOver ? 'close' : type === 'incident.acknowledged' ? 'acknowledge' : 'open',
    keys: [message.incident],
    thread: `Incident: ${monitor.name}`,
    subject: monitor.id,
  };
}

type OlderFlapping = Omit<FlappingMessage, 'verdict' | 'runbook'> &
  Partial<Pick<FlappingMessage, 'verdict' | 'runbook'>>;

/** Messages from older coordinators have fewer fields. */
function ofFlapping(message: OlderFlapping): Story {
  const { monitor, verdict = 'up', since, runbook = null, links, type } = message;
  return {
    ...commonOf(message, type === 'monitor.settled'),
    facts: [
      fact('Monitor', monitor.name),
      fact('Target', monitor.target),
      fact('Verdict', verdict),
      fact('Since', formatUtc(since)),
      ...runbookFacts(runbook),
    ],
    links: linksTo({ Incident: links.incident, Runbook: runbookOf({ runbook, links }) }),
    severity: severityOf(verdict),
    keys: [`flapping/${monitor.id}`],
    thread: `Flapping: ${monitor.name}`,
    subject: monitor.id,
  };
}

const MAX_LISTED = 20;

/** One line per alert, up to a readable number. */
function ofGroup(message: GroupMessage): Story {
  const stories = message.alerts.map(storyOf);
  const open = stories.filter(({ alert }) => alert !== 'close');
  const worst = open.reduce<Severity>(
    (known, { severity }) => (isWorse(severity, known) ? severity : known),
    'info',
  );
  return {
    ...commonOf({ ...message, since: stories[0]?.since ?? message.at }, open.length === 0),
    facts: stories.slice(0, MAX_LISTED).map(lineOf),
    unnamed: Math.max(0, stories.length - MAX_LISTED),
    links: placesOf(stories),
    severity: worst,
    keys: stories.flatMap(({ keys }) => keys),
    thread: message.summary,
    subject: 'alerts',
  };
}

/** Longer links would crowd the lines out of a chat message. */
const MAX_LINK_CHARS = 200;

function lineOf(story: Story): Fact {
  const { title, reason, links } = story;
  const line = fact(markOf(story), reason ? `${title} – ${reason}` : title);
  const [link] = links;
  return link === undefined || link.url.length > MAX_LINK_CHARS ? line : { ...line, link };
}

/** Links to the list of incidents or of warnings, or else to the first alert. */
function placesOf(stories: readonly Story[]): Link[] {
  const links = stories.flatMap((story) => story.links);
  const lists = ['Incident', 'Warning'].flatMap((label) => {
    const one = links.find((link) => link.label === label);
    return one === undefined ? [] : { label: `${label}s`, url: one.url.replace(/\/[^/]*$/, '') };
  });
  return lists.length === 0 ? links.slice(0, 1) : lists;
}

/** Which regions agree, and which do not. */
function agreement({ regions, regionsDown, ...message }: IncidentMessage): Fact[] {
  const others = regions.filter((region) => !regionsDown.includes(region));
  // Messages from older coordinators lack what these regions saw.
  const dissent = (message as Partial<IncidentMessage>).dissent ?? [];
  const sawOf = (region: string): string => {
    const saw = dissent.find((one) => one.region === region)?.saw;
    return saw === undefined ? region : `${region}: ${saw}`;
  };
  const count = `${regionsDown.length} of ${regions.length} regions agree`;
  return [
    fact('Quorum', regionsDown.length === 0 ? count : `${count}: ${regionsDown.join(', ')}`),
    ...(message.secondOpinion ? [fact('Second opinion', message.secondOpinion.summary)] : []),
    fact('Dissent', others.length === 0 ? 'none' : others.map(sawOf).join('; ')),
  ];
}

function ofUnknown(message: MonitoringMessage): Story {
  const { unknown, monitors, silentRegions } = message;
  const more = unknown > monitors.length ? ` and ${unknown - monitors.length} more` : '';
  return {
    ...commonOf(message, message.type === 'monitoring.restored'),
    facts: [
      ...(monitors.length === 0 ? [] : [fact('Monitors', monitors.join(', ') + more)]),
      ...listFact('No answer from', silentRegions),
      fact('Since', formatUtc(message.since)),
    ],
    links: linksTo({ Agents: message.links.agents, Runbook: message.links.runbook }),
    severity: 'error',
    keys: ['monitoring.unknown'],
    thread: 'Monitoring: results missing',
    subject: 'monitoring',
  };
}

function ofNotice(message: NoticeMessage): Story {
  const { topic, subjects } = message;
  return {
    ...commonOf(message, message.type === 'monitoring.recovered'),
    facts: [
      fact('Topic', topic),
      ...listFact('About', subjects),
      fact('Since', formatUtc(message.since)),
    ],
    links: linksTo({ Notices: message.links.notices, Runbook: message.links.runbook }),
    severity: topic === 'oncall.gap' ? 'warning' : 'error',
    // Notified together, but resolved individually.
    keys: subjects.length === 0 ? [topic] : subjects.map((subject) => `${topic}/${subject}`),
    thread: `Monitoring: ${[topic, ...subjects.slice(0, 1)].join(' ')}`,
    subject: 'monitoring',
  };
}

function ofSlo(message: SloMessage): Story {
  const { slo, sli, name, objective, burn, severity } = message;
  const isOver = message.type === 'slo.recovered';
  const rate = (value: number | null): string => (value === null ? 'unknown' : rateWords(value));
  const rates = `${rate(burn.longRate)} in ${burn.long}, ${rate(burn.shortRate)} in ${burn.short}`;
  return {
    ...commonOf(message, isOver),
    facts: [
      fact('Objective', name),
      ...factIf('Target', objective && `${objective.target} % ${sli} in ${objective.window}`),
      ...factIf('Burn rate', objective && rates),
      ...timeFacts(message, isOver),
    ],
    links: linksTo({ Objective: message.links.slo, Runbook: message.links.runbook }),
    severity,
    keys: [burnKey(slo, sli)],
    thread: `Error budget: ${name}`,
    subject: message.monitor ?? slo,
  };
}

function ofFlags(message: FlagMessage): Story {
  return {
    ...commonOf({ ...message, since: message.at }, false),
    facts: message.agents.map(({ agent, agreement: share, monitors }) => {
      const agrees = share === null ? 'sent forged results' : `agrees ${Math.round(share * 100)} %`;
      const where = monitors.length === 0 ? '' : `; disagrees most on ${monitors.join(', ')}`;
      return fact(agent, agrees + where);
    }),
    links: linksTo({ Agents: message.links.agents, Runbook: message.links.runbook }),
    severity: 'warning',
    // No recovery is sent when an agent is trusted again.
    alert: 'pulse',
    keys: message.agents.map(({ agent }) => `agent/${agent}`),
    thread: message.summary,
    subject: 'monitoring',
  };
}

function ofWarning(message: WarningMessage): Story {
  const { type, monitor, reason, advice, regions, runbook, links } = message;
  const isOver = type === 'warning.resolved';
  return {
    ...commonOf(message, isOver),
    reason,
    ...(type === 'warning.acknowledged' && { alert: 'acknowledge' }),
    facts: [
      fact('Monitor', monitor.name),
      fact('Target', monitor.target),
      fact(isOver ? 'Original reason' : 'Reason', reason),
      ...listFact('Regions', regions),
      ...factIf('What to do', isOver ? null : advice),
      ...timeFacts(message, isOver),
      ...runbookFacts(runbook),
    ],
    links: linksTo({ Warning: links.warning, Runbook: runbookOf(message) }),
    severity: message.severity,
    keys: [message.key],
    thread: `Warning (${message.kind}): ${monitor.name}`,
    subject: monitor.id,
  };
}

function ofAnomaly(message: AnomalyMessage): Story {
  const { kind, monitor, reason, regions, runbook, links } = message;
  const isOver = message.type === 'monitor.normal';
  return {
    ...commonOf(message, isOver),
    reason,
    facts: [
      fact('Monitor', monitor.name),
      fact('Target', monitor.target),
      fact(isOver ? 'Ended because' : 'Seen', reason),
      ...listFact('Regions', regions),
      ...timeFacts(message, isOver),
      ...runbookFacts(runbook),
    ],
    links: linksTo({ Baseline: links.baseline, Runbook: runbookOf(message) }),
    severity: 'warning',
    keys: [anomalyKey(kind, monitor.id)],
    thread: `Anomaly: ${monitor.name}`,
    subject: monitor.id,
  };
}

function ofWithheld(message: WithheldMessage): Story {
  const { state, severity, keys, links } = message;
  const why = 'It is not only your team’s. People with a role for everything see the details.';
  const story = { facts: [fact('Withheld', why)], links: linksTo({ Console: links.console }) };
  return { ...ofTest(message), ...story, alert: state, severity, keys };
}

/**
 * For test messages, and for unknown types from a newer coordinator, which have at least these
 * fields.
 */
function ofTest(message: { type: string; at: Timestamp; summary: string }): Story {
  return {
    ...commonOf({ ...message, since: message.at }, false),
    facts: [fact('Sent at', formatUtc(message.at))],
    links: [],
    severity: 'info',
    alert: 'pulse',
    keys: [message.type],
    thread: message.summary,
    subject: 'monitoring',
  };
}

/** The steps of an incident. */
import { severityOf, type Item } from '@trustmonitor/alerting';
import type { Fact, Story } from '@trustmonitor/channels';
import type { Timestamp, Uuid7, Verdict, SecondOpinionResource } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { Dissent } from '../../platform/store/incidents.ts';
import { writeHeadline } from '../headline.ts';
import type { Acknowledgement, AlertKind, NamedMonitor } from '../kind.ts';
import type { LocalTime } from '../local-time.ts';
import { nameRegions } from '../regions.ts';
import {
  ackFacts,
  describeAck,
  fact,
  factIf,
  findStart,
  formatLength,
  formatWholeLength,
  linksTo,
  listFact,
  monitorFacts,
  runbookFacts,
  runbookOf,
  timeFacts,
  unobservedFacts,
  VENDOR,
} from '../story-facts.ts';
import {
  countOthers,
  describeSharedEnd,
  describeSummary,
  listOthers,
  type GroupFields,
} from '../group-words.ts';

export interface IncidentMessage extends GroupFields {
  readonly type:
    | 'incident.opened'
    | 'incident.updated'
    | 'incident.resolved'
    /** Not acknowledged in time, so further channels are notified. */
    | 'incident.escalated'
    | 'incident.reminder'
    | 'incident.acknowledged';
  readonly at: Timestamp;
  readonly incident: Uuid7;
  readonly monitor: NamedMonitor;
  readonly verdict: Verdict;
  /** One sentence: what happened and who agrees. */
  readonly summary: string;
  /** The failure that the regions saw. */
  readonly reason: string;
  /** The likely cause in one sentence, if known. */
  readonly cause: string | null;
  /** Whether users' requests fail too, and in a recovery how many did; null if there are too few to tell. */
  readonly users: string | null;
  /** An excerpt of the failing response, with secrets masked. */
  readonly serverSays?: string;
  /** What the status page of the monitor's `vendor` reports: `Payments reports no problem`. */
  readonly vendorSays?: string;
  /** What it has cost, and the alerts that it explains: `has used 38 % of the 30-day error budget`. */
  readonly effects?: readonly string[];
  /** It is only a warning: this composite pages if too many of its members are down. */
  readonly composite?: Item['composite'];
  /** Its monitor depends on this one, which is down too but pages nobody in its place. */
  readonly dependency?: Item['dependency'];
  readonly acknowledged?: Acknowledgement;
  /** For a recovery that is delivered late, while the next incident is open: that one's verdict. */
  readonly verdictNow?: Verdict;
  /** Once it is resolved: how long the outage lasted, as the API says. */
  readonly outageMs?: number;
  /** The time since its start that no check saw. Lengths leave it out. */
  readonly unobservedMs?: number;
  /** When checks confirmed it. */
  readonly since: Timestamp;
  /** When the outage began and, once it is resolved, ended, as the API says. */
  readonly beganAt?: Timestamp;
  readonly endedAt?: Timestamp;
  /** No check saw the time before `beganAt`, so the outage may be older. */
  readonly beganUnseen?: true;
  /** It has recovered while the database is unavailable, so its records end later. */
  readonly endUnrecorded?: true;
  /** Present if a hold or a batch has delayed the message. `at` stays the time of its news. */
  readonly notifiedAt?: Timestamp;
  /** The reason of the maintenance in which its checks began to fail. */
  readonly maintenance?: string;
  readonly regionsDown: readonly string[];
  readonly regions: readonly string[];
  /** It is `partial`, and is routed like an outage: two voting groups have failed for a minute. */
  readonly regionalOutage?: true;
  /** It ended without a recovery, because these regions, which saw it, stopped voting. */
  readonly unobservedFrom?: readonly string[];
  /** Present if borrowed places were asked. */
  readonly secondOpinion?: SecondOpinionResource;
  readonly runbook: string | null;
  /** Null if no region reported a failure class. */
  readonly failureClass: string | null;
  /** The regions that did not vote down, and what they saw. */
  readonly dissent: readonly Dissent[];
  /** What changed since these regions last saw it up. */
  readonly changes: readonly string[];
  readonly links: {
    /** Pages of the console: the incident, and its proof. */
    readonly incident: string;
    readonly evidence: string;
    /** The same for programs, as JSON; a token is needed. */
    readonly api?: { readonly incident: string; readonly evidence: string };
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
    /** Null without TM_DASHBOARD_URL_TEMPLATE. */
    readonly dashboard: string | null;
  };
  /** The W3C trace id that the deciding round's HTTP probes sent; in a recovery, those that confirmed the outage. */
  readonly trace: { readonly id: string; readonly url: string | null } | null;
  /** A command that checks the evidence offline. */
  readonly verify: string;
}

export function isIncident(message: object): message is IncidentMessage {
  return 'incident' in message;
}

const ENDS_LATER =
  'its incident ends when the database is back, and the time until then is not measured';

export const INCIDENT: AlertKind<IncidentMessage> = {
  types: {
    'incident.opened': 'opened',
    'incident.escalated': 'not acknowledged',
    'incident.updated': 'changed',
    'incident.acknowledged': 'acknowledged',
    'incident.reminder': 'still open',
    'incident.resolved': 'resolved',
  },
  isAcknowledgeable: ({ type }) => type !== 'incident.acknowledged' && type !== 'incident.resolved',
  describe(message, time) {
    const { type, monitor, links, vendorSays } = message;
    const isOver = type === 'incident.resolved';
    const { facts, ...words } = isOver ? describeEnd(message, time) : describeOutage(message, time);
    return {
      ...words,
      facts: [
        ...facts,
        ...factIf('Users', isOver && message.verdict === 'up' ? message.users : null),
        ...unobservedFacts(message),
        ...factIf('Not yet recorded', message.endUnrecorded && ENDS_LATER),
        ...listOthers(message, isOver),
        ...factIf(VENDOR, vendorSays && time.convert(vendorSays)),
        ...listFact('Impact', message.effects, '; '),
      ],
      fields: listFields(message, isOver),
      links: linksTo({
        Open: links.incident,
        Runbook: isOver && message.verdictNow === undefined ? null : runbookOf(message),
      }),
      severity: rate(message),
      alert: isOver ? 'close' : type === 'incident.acknowledged' ? 'acknowledge' : 'open',
      ...describeSummary(message),
      keys: [message.incident],
      subject: monitor.id,
    };
  },
};

function rate({ composite, regionalOutage, verdict }: IncidentMessage): Story['severity'] {
  if (composite !== undefined) return 'warning';
  return regionalOutage ? 'critical' : severityOf(verdict);
}

type Words = Pick<Story, 'title' | 'lead' | 'facts' | 'isStillFailing'>;

export const describeVerdict = (verdict: Verdict): string =>
  verdict === 'partial' ? 'partly down' : verdict;

export const describeQuote = (serverSays: string | undefined): string =>
  serverSays === undefined ? '' : ` The server says: "${serverSays}"`;

function describeOutage(message: IncidentMessage, time: LocalTime): Words {
  const { monitor, reason, serverSays, secondOpinion } = message;
  const { title, facts } = writeHeadline(
    monitor.name,
    describeState(message),
    time.convert(reason),
  );
  return {
    title,
    lead: `${message.beganUnseen ? 'At least since' : 'Since'} ${time.show(findStart(message))}${describeWitnesses(message)}.${describeQuote(serverSays)}`,
    facts: [
      ...facts,
      ...ackFacts(message, time),
      ...factIf('Note', message.acknowledged?.note),
      ...factIf('Began in maintenance', message.maintenance),
      ...factIf(
        'Member of',
        message.composite && `${message.composite.name}, which pages if too many are down`,
      ),
      ...causeFacts(message, time),
      ...factIf('Users', message.users),
      ...factIf(
        'Second opinion',
        secondOpinion?.outcome === 'confirmed' ? null : secondOpinion?.summary,
      ),
      ...runbookFacts(message.runbook),
    ],
  };
}

function describeState(message: IncidentMessage): string {
  const { type, acknowledged } = message;
  const own = message.regionalOutage
    ? `down from ${nameRegions(message.regionsDown)}`
    : describeVerdict(message.verdict);
  const others = countOthers(message.others?.down);
  const behind = message.dependency ? `, as is its dependency ${message.dependency.name}` : '';
  const state = own + behind + others;
  const isTaken = acknowledged !== undefined || type === 'incident.acknowledged';
  const by = isTaken ? `, ${describeAck(acknowledged)}` : '';
  if (type === 'incident.reminder')
    return `is still ${own} after ${formatLength(message)}${others}${by}`;
  return `is ${state}${describeAge(message)}${type === 'incident.escalated' && !isTaken ? ', not acknowledged' : by}`;
}

/** `down`, `partly down`, `still down after 1 h`: without other monitors, and without who has acknowledged. */
export function describeOwnState(message: IncidentMessage): string {
  const { acknowledged, others: _others, dependency: _dependency, ...own } = message;
  const isTaken = acknowledged !== undefined || own.type === 'incident.acknowledged';
  const type = isTaken && own.type !== 'incident.reminder' ? 'incident.updated' : own.type;
  return describeState({ ...own, type }).replace(/^is /, '');
}

/** Checks have seen it up, and with it all that the message speaks for. */
export function isAllClear(message: IncidentMessage): boolean {
  const { verdict, verdictNow, unobservedFrom, trace, others, end } = message;
  if (verdictNow !== undefined || unobservedFrom !== undefined) return false;
  if ((others?.down ?? 0) > 0 || (trace === null && verdict !== 'up')) return false;
  return end?.monitors.every(({ how }) => how === 'recovered') ?? true;
}

/** A first message that was held for this long must not read like a new outage. */
const OLD_MS = 300_000;

function describeAge(message: IncidentMessage): string {
  const { type, since, notifiedAt = since } = message;
  const isOld = type === 'incident.opened' && Date.parse(notifiedAt) - Date.parse(since) >= OLD_MS;
  return isOld ? `, for ${formatLength(message)} so far` : '';
}

/** Empty for a single region, and so for a heartbeat. */
function describeWitnesses({
  verdict,
  regions,
  regionsDown,
  secondOpinion,
}: IncidentMessage): string {
  if (secondOpinion?.outcome === 'confirmed') return ', confirmed by a second opinion';
  const [down, all] = [regionsDown.length, regions.length];
  if (all < 2 || down === 0) return '';
  if (down === all) return `, seen from ${all === 2 ? 'both' : `all ${all}`} regions`;
  const where = verdict === 'partial' ? ` (${listSome(regionsDown)})` : '';
  return `, seen from ${down} of ${all} regions${where}`;
}

function causeFacts(message: IncidentMessage, time: LocalTime): Words['facts'] {
  const cause = shortenCause(message);
  return factIf('Cause', cause && time.convertCause(cause, findStart(message)));
}

/** Leaves out the grounds of a cause where they repeat the server's words. */
function shortenCause({ cause, serverSays }: IncidentMessage): string | null {
  if (serverSays === undefined || !cause?.includes(serverSays)) return cause;
  const blamed = /^(?:Likely|Possibly) [^:]+/.exec(cause)?.[0];
  const since = / since the deployment of [^"]+$/.exec(cause)?.[0];
  return since === undefined ? (blamed ?? null) : `${blamed ?? 'It has failed'}${since}`;
}

function describeEnd(message: IncidentMessage, time: LocalTime): Words {
  const { monitor, verdict, verdictNow, trace, summary } = message;
  const lead = `The outage began at ${time.show(findStart(message))}: ${time.convert(message.reason)}`;
  const length = formatWholeLength(message);
  if (verdictNow !== undefined) {
    const state = `is ${describeVerdict(verdictNow)} again; an earlier outage ended after ${length}`;
    return { ...writeHeadline(monitor.name, state), lead, isStillFailing: true };
  }
  const shared = describeSharedEnd(message, time);
  if (shared !== null) return shared;
  if (message.unobservedFrom) return { title: summary, lead, facts: [], isStillFailing: true };
  // No round has ended it: a person has, or a change of its monitor.
  if (trace === null && verdict !== 'up')
    return { title: summary, lead, facts: [fact('Lasted', length)] };
  return {
    ...writeHeadline(
      monitor.name,
      `is up again after ${length}${countOthers(message.others?.recovered)}`,
    ),
    lead,
  };
}

function listFields(message: IncidentMessage, isOver: boolean): Fact[] {
  return [
    ...monitorFacts(message.monitor),
    fact('Verdict', message.verdict),
    ...(isOver ? [] : listVotes(message)),
    fact(isOver ? 'Original reason' : 'Reason', message.reason),
    ...factIf('Server says', message.serverSays),
    ...factIf('Cause', shortenCause(message)),
    ...factIf('Incident group', message.group?.id),
    ...listFact('Changed', message.changes, '; '),
    ...timeFacts(message, isOver),
  ];
}

function listVotes({ regions, regionsDown, ...message }: IncidentMessage): Fact[] {
  if (regions.length < 2) return [];
  const { dissent = [] } = message as Partial<IncidentMessage>;
  const others = regions
    .filter((region) => !regionsDown.includes(region))
    .map((region) =>
      [region, dissent.find((one) => one.region === region)?.saw ?? []].flat().join(': '),
    );
  return [
    fact(
      'Quorum',
      `${regionsDown.length} of ${regions.length} regions agree: ${regionsDown.join(', ')}`,
    ),
    fact('Dissent', others.join('; ') || 'none'),
  ];
}

/** One fault has taken the verdicts of many monitors, or they have one again. */
import {
  formatSpan,
  formatTimestamp,
  type Timestamp,
  type Uuid7,
  isPush,
  OWN_REGION,
  type Member,
} from '@trustmonitor/protocol';
import type { Acknowledgement, AlertKind } from '../kind.ts';
import { pagesOf } from '../links.ts';
import { runbookUrl } from '../runbooks.ts';
import { describeSpan, fact, factIf, linksTo, listFact, timeFacts } from '../story-facts.ts';

export interface MonitoringMessage {
  readonly type: 'monitoring.unknown' | 'monitoring.restored';
  readonly at: Timestamp;
  readonly since: Timestamp;
  /** The id of its alert. */
  readonly notice?: Uuid7;
  readonly summary: string;
  /** How many monitors this message is about, and the first of them. */
  readonly unknown: number;
  readonly monitors: readonly string[];
  /** Regions that did not answer in the rounds that could not be decided. */
  readonly silentRegions: readonly string[];
  /** Why the first of them has no verdict. */
  readonly reason?: string;
  /** How many monitors are two minutes overdue. */
  readonly unchecked?: number;
  readonly acknowledged?: Acknowledgement;
  readonly links: { readonly agents: string; readonly runbook: string };
}

const MAX_MONITORS_NAMED = 20;

export const CUT_OFF =
  'The server is cut off from all regions, so outages go unnoticed. Check its network and the broker';

export interface Unknowns extends Pick<MonitoringMessage, 'monitors' | 'silentRegions'> {
  readonly count: number;
  readonly sinceMs: number | null;
  /** For each monitor whose target is refused: the regions that may not probe it. */
  readonly forbidden?: readonly (readonly string[])[];
  /** Whether the targets of all turn the checks away. */
  readonly isTurnedAway?: boolean;
  readonly members?: readonly Member[];
  readonly reason?: string | undefined;
  /** Whether any monitor is unknown, for this fault or another. */
  readonly isAnyLeft?: boolean;
  /** Whether the keepalives of all regions have stopped. */
  readonly isCutOff?: boolean;
  /** Whether an agent reports that it has lost its uplink. */
  readonly isOffline?: boolean;
}

export function monitoringMessageOf(
  unknowns: Unknowns,
  nowMs: number,
  apiUrl: string,
): MonitoringMessage {
  const { count, sinceMs, monitors, silentRegions, reason, isAnyLeft = false } = unknowns;
  const after = sinceMs === null ? '' : ` after ${formatSpan(nowMs - sinceMs)}`;
  const restored = isAnyLeft
    ? `Checks get through again${after}, but some monitors have no verdict yet`
    : `All monitors have a verdict again${after}`;
  const isRestored = count === 0;
  return {
    type: isRestored ? 'monitoring.restored' : 'monitoring.unknown',
    at: formatTimestamp(nowMs),
    since: formatTimestamp(sinceMs ?? nowMs),
    summary: isRestored ? restored : gapSentence(unknowns),
    unknown: count,
    monitors: monitors.slice(0, MAX_MONITORS_NAMED),
    silentRegions,
    ...(reason !== undefined && { reason }),
    links: { agents: pagesOf(apiUrl).regions, runbook: runbookUrl(apiUrl, 'monitoring.unknown') },
  };
}

function gapSentence(unknowns: Unknowns): string {
  const { count, monitors, silentRegions, forbidden = [], members = [] } = unknowns;
  const remote = members.filter((member) => !isPush(member) && member.region !== OWN_REGION);
  const isAllSilent =
    remote.length > 1 && remote.every(({ region }) => silentRegions.includes(region));
  // The message goes out with the first monitor, so a count would understate it.
  if (unknowns.isCutOff === true || isAllSilent) return CUT_OFF;
  const who = count === 1 ? '1 monitor is' : `${count} monitors are`;
  if (unknowns.isTurnedAway === true)
    return `${who} unknown: the checks are turned away, so outages go unnoticed`;
  const silent = silentRegions.length === 0 ? '' : `; no answer from ${silentRegions.join(', ')}`;
  const [agent, ...others] = members.filter((member) => !isPush(member));
  const isAlone = agent !== undefined && others.length === 0;
  if (isAlone && unknowns.isOffline === true)
    return `The agent in ${agent.region} has lost its network connection, so outages behind it go unnoticed`;
  if (isAlone && silentRegions.includes(agent.region))
    return `No checks get through: the agent in ${agent.region} does not answer, so outages go unnoticed. Check it and its network`;
  const tooFew = isAlone
    ? `At least ${who} unknown: the agent cannot measure, so outages go unnoticed. Check it and its network`
    : `${who} unknown: too few regions report results${silent}${outlook(silentRegions, members)}`;
  if (forbidden.length === 0) return tooFew;
  const regions = [...new Set(forbidden.flat())].toSorted().join(', ');
  const mayNot = `agents in ${regions} may not probe`;
  const advice = 'To probe a private address, list it in TM_ALLOW_TARGETS of those agents';
  return forbidden.length === monitors.length && silentRegions.length === 0
    ? `${who} unknown: ${mayNot} ${count === 1 ? 'its target' : 'their targets'}. ${advice}`
    : `${tooFew}. Also, ${mayNot} ${forbidden.length === 1 ? 'a target' : 'some targets'}. ${advice}`;
}

/** The message goes out with the first monitor, and inhibits the notices that would name the cause. */
function outlook(silentRegions: readonly string[], members: readonly Member[]): string {
  const agents = members.filter((member) => !isPush(member));
  const countGroups = (some: readonly Member[]) => new Set(some.map(({ group }) => group)).size;
  const voting = countGroups(agents.filter(({ region }) => !silentRegions.includes(region)));
  if (silentRegions.length === 0 || agents.length === 0 || 2 * voting > countGroups(agents))
    return '';
  return voting === 0
    ? '. No region answers, so outages go unnoticed: check the broker and the server’s network'
    : '. Without them, no monitor that needs a majority gets a verdict';
}

export const UNKNOWN: AlertKind<MonitoringMessage> = {
  types: { 'monitoring.unknown': 'unknown', 'monitoring.restored': 'restored' },
  isAcknowledgeable: ({ type, notice }) => type === 'monitoring.unknown' && notice !== undefined,
  describe(message, time) {
    const { unknown, monitors, silentRegions, reason = null, links } = message;
    const more = unknown > monitors.length ? ` and ${unknown - monitors.length} more` : '';
    const isOver = message.type === 'monitoring.restored';
    return {
      lead: describeSpan(message, isOver, time),
      facts:
        monitors.length === 0
          ? []
          : [fact('First affected', monitors.join(', ') + more), ...factIf('Reason', reason)],
      fields: [...listFact('No answer from', silentRegions), ...timeFacts(message, isOver)],
      links: linksTo({ Agents: links.agents, Runbook: links.runbook }),
      severity: message.unchecked ? 'critical' : 'error',
      alert: isOver ? 'close' : 'open',
      keys: ['monitoring.unknown'],
    };
  },
};

/** Builds the notification for a step of an incident. */
import { describeAddresses, type Closing } from '@trustmonitor/alerting';
import {
  formatTimestamp,
  isStrictAbout,
  targetOf,
  traceIdOf,
  uuid7Time,
  type Monitor,
  type Result,
  type Uuid7,
  type Verdict,
} from '@trustmonitor/protocol';
import type { ClosedRound } from '@trustmonitor/quorum';
import { describeVerdict, type IncidentMessage } from './kinds/incident.ts';
import type { MonitorEffect, IncidentEffect } from '../core/rounds/effects.ts';
import { NO_INSIGHT, insightOf, usersSentence, reasonOf, votesIn } from './incident-details.ts';
import { pagesOf, type LinkSettings } from './links.ts';
import { describeUnobserved, nameRegions } from './regions.ts';
import { incidentRunbook, runbookUrl } from './runbooks.ts';
import { secondOpinionOf } from './second-opinion.ts';
import { findFailingAddresses, findOnlyTried, tallyResults } from './sightings.ts';
import { readSigns } from './signs.ts';
import { quoteServer } from './server-says.ts';
import type { IncidentSummary, StoredIncident } from '../platform/store/incidents.ts';
import type { ResultRow } from '../platform/store/rounds/index.ts';

const TYPES = {
  open: 'incident.opened',
  update: 'incident.updated',
  resolve: 'incident.resolved',
} as const;

/**
 * Summarises the step's last round for lists and messages. `good`: the regions' results from when
 * the monitor was last up.
 */
export function summarise(
  { scheduled, effect }: MonitorEffect<IncidentEffect>,
  results: readonly ResultRow[],
  good: readonly Result[] = [],
): IncidentSummary {
  const last = findDeciding({ scheduled, effect });
  const { affected = [], unobserved = [] } = effect.regions ?? {};
  const voted = last?.votes.flatMap(({ vote, region }) => (vote === 'down' ? region : [])) ?? [];
  // A quorum names its voters, among them borrowed places. Without one, a single failing vote says little.
  const named =
    effect.verdict === 'partial' && affected.length > 0 ? affected : [...voted, ...affected];
  const regionsDown = effect.step === 'resolve' ? voted : [...new Set(named)].toSorted();
  const isRegional =
    effect.verdict === 'partial' && regionsDown.length < (last?.members.length ?? 0);
  const passed = good.filter(({ region }) => !isRegional || regionsDown.includes(region));
  const votes =
    effect.step === 'resolve' ? [] : effect.rounds.flatMap(({ id }) => votesIn(results, id));
  const tallies = tallyResults(undefined, votes, scheduled.definition.check);
  const [addresses, tried] = [findFailingAddresses(tallies), findOnlyTried(tallies)];
  const reason = reasonOf(results, last?.id) + (tried === undefined ? '' : ` at ${tried}`);
  return {
    ...(passed.length > 0 && {
      passedAtMs: Math.max(...passed.map(({ round }) => uuid7Time(round))),
    }),
    monitorName: scheduled.definition.name,
    target: targetOf(scheduled.definition.check),
    regionsDown,
    ...(effect.step === 'resolve' && unobserved.length > 0 && { unobserved }),
    regions: (last?.members ?? []).map(({ region }) => region),
    reason: addresses ? describeAddresses(addresses) : reason,
    ...(addresses && { addresses }),
    insight: last === undefined ? NO_INSIGHT : insightOf({ ...last, regionsDown }, results, good),
    secondOpinion: secondOpinionOf(last),
    signs: readSigns(
      scheduled.definition.check,
      votesIn(results, last?.id),
      isRegional ? regionsDown : [],
    ),
  };
}

/** Where each round asks one region, the others do not dissent: the last round counts with only those that voted. */
function findDeciding({
  scheduled,
  effect,
}: MonitorEffect<IncidentEffect>): ClosedRound | undefined {
  const last = effect.rounds.at(-1);
  if (last === undefined || scheduled.state.config.spacingMs === undefined) return last;
  const voters = last.votes.flatMap(({ region, vote }) => (vote === 'abstain' ? [] : region));
  return { ...last, members: last.members.filter(({ region }) => voters.includes(region)) };
}

/** `summary` describes this step's round, `opened` the round that opened the incident. */
export function announcementOf(
  { scheduled, effect }: MonitorEffect<IncidentEffect>,
  summary: IncidentSummary,
  opened: IncidentSummary,
  { apiUrl }: Pick<LinkSettings, 'apiUrl'>,
): IncidentMessage {
  const { definition } = scheduled;
  const isOver = effect.step === 'resolve';
  const { failureClass, dissent, changes } = (isOver ? opened : summary).insight ?? NO_INSIGHT;
  const last = effect.rounds.at(-1);
  const findings = opened.explanation?.findings ?? [];
  const serverSays = isOver ? undefined : quoteServer(findings, { ...summary, failureClass });
  const isOutage = effect.regions?.isOutage === true && isStrictAbout(definition, 'regionalOutage');
  return {
    type: TYPES[effect.step],
    at: formatTimestamp(effect.at),
    incident: effect.incident.id,
    monitor: { id: definition.id, name: definition.name, target: summary.target },
    verdict: effect.verdict,
    summary: sentenceOf(definition, effect, summary),
    // A recovery has no failures, so it repeats the reason for the opening.
    reason: isOver ? opened.reason : summary.reason,
    cause: opened.explanation?.cause ?? null,
    ...(serverSays !== undefined && { serverSays }),
    users: isOver ? null : usersIn(opened),
    failureClass,
    dissent: isOver ? [] : dissent,
    changes: isOver ? [] : changes,
    since: formatTimestamp(effect.incident.openedAt),
    regionsDown: summary.regionsDown,
    regions: summary.regions,
    ...(summary.secondOpinion && { secondOpinion: summary.secondOpinion }),
    ...(summary.unobserved && { unobservedFrom: summary.unobserved }),
    ...(isOutage && { regionalOutage: true }),
    runbook: definition.runbook,
    // An incident has the id of the round that confirmed it.
    trace: last ? { id: traceIdOf(isOver ? effect.incident.id : last.id), url: null } : null,
    ...incidentLinks(effect.incident.id, definition.id, effect.verdict, apiUrl),
  };
}

/** A recovery is no all-clear if the newest checks fail. */
export function withRelapse(message: IncidentMessage, verdictNow?: Verdict): IncidentMessage {
  if (verdictNow === undefined || message.type !== TYPES.resolve) return message;
  const summary = `${message.monitor.name} recovered during a gap, and is ${describeVerdict(verdictNow)} again`;
  return { ...message, verdictNow, summary };
}

const usersIn = ({ explanation }: IncidentSummary): string | null =>
  usersSentence(explanation?.findings ?? []);

function sentenceOf({ name }: Monitor, effect: IncidentEffect, summary: IncidentSummary): string {
  const total = summary.regions.length;
  const state = effect.step === 'resolve' ? 'up again' : effect.verdict;
  if (summary.unobserved) return `${name} is ${describeUnobserved(summary.unobserved)}`;
  if (summary.secondOpinion) return `${name} is ${state}: ${summary.secondOpinion.summary}`;
  if (effect.step === 'resolve') {
    if (total === 1) return `${name} is up again`;
    // Regions that abstain or were not asked do not count.
    const votes = effect.rounds.at(-1)?.votes.filter(({ vote }) => vote === 'up') ?? [];
    const up = new Set(votes.map(({ region }) => region)).size;
    return `${name} is up again, confirmed from ${up} of ${total} regions`;
  }
  if (effect.isNewReason) return `${name} is still ${effect.verdict}, now for another reason`;
  if (total === 1 || summary.addresses) return `${name} is ${state}: ${summary.reason}`;
  return describeAgreement(name, effect.verdict, summary);
}

const describeAgreement = (
  name: string,
  verdict: Verdict,
  { regionsDown, regions }: Pick<IncidentSummary, 'regionsDown' | 'regions'>,
): string => `${name} is ${verdict}: ${regionsDown.length} of ${regions.length} regions agree`;

/** The message of an open incident, with the regions that are affected now. */
export function withAffected(
  message: IncidentMessage,
  affected: readonly string[],
): IncidentMessage {
  const { monitor, verdict, regionalOutage } = message;
  const regionsDown = [
    ...new Set([...(verdict === 'down' ? message.regionsDown : []), ...affected]),
  ].toSorted();
  const regions = [...new Set([...message.regions, ...affected])];
  const { dissent = [] } = message as Partial<IncidentMessage>;
  return {
    ...message,
    summary: regionalOutage
      ? `${monitor.name} is down from ${nameRegions(regionsDown)}`
      : describeAgreement(monitor.name, verdict, { regionsDown, regions }),
    regionsDown,
    regions,
    dissent: dissent.filter(({ region }) => !regionsDown.includes(region)),
  };
}

export interface MessageSettings {
  readonly apiUrl: string;
  readonly runbook: string | null;
}

/** Why an incident is closed: a user's reason, or a change of its monitor. */
export type CloseReason =
  | { readonly by: 'hand'; readonly reason: string }
  | { readonly by: Closing };

/** The notification for an incident that ends without a recovery: manually, or with its monitor. */
export function closingMessageOf(
  incident: StoredIncident,
  why: CloseReason,
  settings: MessageSettings,
): IncidentMessage {
  const { summary, openedAtMs, resolvedAtMs } = incident;
  return {
    ...storedMessageOf(incident, settings),
    type: TYPES.resolve,
    at: formatTimestamp(resolvedAtMs ?? openedAtMs),
    summary: closingSentence(summary.monitorName, why),
  };
}

/** Says that an incident is open or resolved, where no round has just changed that. */
export function restateIncident(
  incident: StoredIncident,
  atMs: number,
  settings: MessageSettings,
): IncidentMessage {
  const { summary, verdict, resolvedAtMs } = incident;
  const message = { ...storedMessageOf(incident, settings), at: formatTimestamp(atMs) };
  return resolvedAtMs === null
    ? { ...message, type: TYPES.open, summary: `${summary.monitorName} is ${verdict}` }
    : {
        ...message,
        type: TYPES.resolve,
        summary: `${summary.monitorName} is up again`,
        users: null,
        regionsDown: [],
      };
}

function closingSentence(name: string, why: CloseReason): string {
  return why.by === 'hand'
    ? `The incident of ${name} was resolved manually: ${why.reason}`
    : `${name} was ${why.by}: its incident is closed`;
}

function storedMessageOf(
  { id, monitor, verdict, summary, openedAtMs }: StoredIncident,
  { apiUrl, runbook }: MessageSettings,
): Omit<IncidentMessage, 'type' | 'at' | 'summary'> {
  return {
    incident: id,
    monitor: { id: monitor, name: summary.monitorName, target: summary.target },
    verdict,
    reason: summary.reason,
    cause: summary.explanation?.cause ?? null,
    users: usersIn(summary),
    since: formatTimestamp(openedAtMs),
    regionsDown: summary.regionsDown,
    regions: summary.regions,
    ...(summary.secondOpinion && { secondOpinion: summary.secondOpinion }),
    runbook,
    trace: null,
    failureClass: summary.insight?.failureClass ?? null,
    dissent: [],
    changes: [],
    ...incidentLinks(id, monitor, verdict, apiUrl),
  };
}

function incidentLinks(
  incident: Uuid7,
  monitor: string,
  verdict: Verdict,
  apiUrl: string,
): Pick<IncidentMessage, 'links' | 'verify'> {
  const pages = pagesOf(apiUrl);
  const resource = `${apiUrl}/v1/incidents/${incident}`;
  return {
    links: {
      incident: pages.incident(incident),
      evidence: pages.proof(incident),
      api: { incident: resource, evidence: `${resource}/evidence` },
      runbook: runbookUrl(apiUrl, incidentRunbook(verdict), { incident, monitor }),
      dashboard: null,
    },
    verify: `trustmonitor evidence ${incident} > evidence.json && trustmonitor verify evidence.json --root root.json`,
  };
}

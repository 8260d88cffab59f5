/**
 * Turns the names in a route into channels. Each of these is notified until one reaches somebody, so
 * that neither a gap nor a broken channel nor a team's limit means silence:
 *
 *     those on call -> the rotation's fallback -> the team's channels -> its members -> the admins
 *
 * A person counts only for alerts whose monitors they may all see, and a failing channel is still tried
 * but reaches nobody. Nor does the channel of another team, which gets the alert without its details.
 * If nobody at all is reached, every channel is notified.
 *
 * A rotation outside its hours leaves the alert to those beside it.
 *
 * To the router, a person is a list of channels. A handover is therefore a change of settings, which open alerts
 * follow anyway. Rights can change while a message waits, so the coordinator checks them again at each delivery.
 */
import {
  ALL_CHANNELS,
  isSelected,
  parseRecipient,
  type ConfinedSelector,
  type Selectable,
} from '@trustmonitor/protocol';
import type { Callee, Contact, RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isLowUrgency } from '../model/kinds.ts';

interface Call {
  readonly channel: string;
  readonly afterMs: number;
  /** Notified only because those that the route names are not reached. */
  readonly isStandIn?: boolean;
  /** See `Receiver`. */
  readonly rotation?: string;
}

const NOBODY: Callee = { onCall: [], fallback: [], members: [] };

/**
 * For a route that names nobody: every channel, except those of teams that it does not concern, and
 * those that page if the alert may page only by name. Those who stood in before there was a shared channel keep their pages.
 */
export function defaultChannels(facts: AlertFacts, all: RoutingConfig): Call[] {
  const config = asUnnamed(facts, all);
  const calls = untilReached(atOnce(listConcerned(facts, config)), NOBODY, facts, config);
  const kept = callKept([], facts, config);
  return [...calls, ...kept].filter(({ channel }) => config.channels.has(channel));
}

const asUnnamed = (facts: AlertFacts, config: RoutingConfig): RoutingConfig =>
  facts.pagesBy === undefined ? config : withoutPagers(config);

function listConcerned(facts: AlertFacts, config: RoutingConfig): string[] {
  const monitors = monitorsOf(facts, config);
  return sharedChannels(config).filter((id) => {
    const teams = config.channels.get(id)?.teams ?? [];
    return maySee(id, facts, config) || monitors.some((one) => isWithin(one, teams));
  });
}

interface Step {
  readonly notify: readonly string[] | undefined;
  readonly afterMs: number;
}

/** Replaces `channels:all` by the channels that a route without names would notify, except those of later steps. */
export function spellOutChannels(
  steps: readonly Step[],
  facts: AlertFacts,
  config: RoutingConfig,
): Step[] {
  return steps.map(({ notify, afterMs }) => {
    if (notify?.includes(ALL_CHANNELS) !== true) return { notify, afterMs };
    const later = steps.flatMap((one) => (one.afterMs > afterMs ? (one.notify ?? []) : []));
    const all = listConcerned(facts, asUnnamed(facts, config)).filter((id) => !later.includes(id));
    const names = new Set(notify.flatMap((name) => (name === ALL_CHANNELS ? all : name)));
    return { notify: names.size === 0 ? undefined : [...names], afterMs };
  });
}

/** Those who stood in before there was a shared channel outside the teams: the rotation's members, or else the admins. */
function callKept(members: readonly Contact[], facts: AlertFacts, config: RoutingConfig): Call[] {
  const isOfTeam = sharedChannels(config).some(
    (id) => config.channels.get(id)?.teams && maySee(id, facts, config),
  );
  if (isOfTeam || !isUrgent(facts)) return [];
  const calls = ofPeople(
    members.filter((one) => one.keepsPages),
    facts,
    config,
  );
  return calls.length > 0 ? calls : callVolunteers('unrouted', facts, config);
}

const isUrgent = (facts: AlertFacts): boolean =>
  facts.pagesBy === undefined && !isLowUrgency(facts);

export function callVolunteers(
  which: 'all' | 'unrouted',
  facts: AlertFacts,
  config: RoutingConfig,
): Call[] {
  return isUrgent(facts) ? ofPeople(config.volunteers?.[which] ?? [], facts, config) : [];
}

function withoutPagers(config: RoutingConfig): RoutingConfig {
  const quiet = [...config.channels].filter(([, { isPaging }]) => isPaging !== true);
  return { ...config, channels: new Map(quiet) };
}

/** `beside`: the names that are notified by the same time, and so can stand in for a channel. */
export function channelsFor(
  name: string,
  beside: readonly string[],
  facts: AlertFacts,
  config: RoutingConfig,
): Call[] {
  const callee = config.callees?.get(name);
  if (callee?.isOffHours) return duringOffHours(callee, beside, facts, config);
  if (callee !== undefined) {
    const named = parseRecipient(name);
    const duty = named.kind === 'rotation' && !named.isNext && { rotation: named.id };
    const onCall = ofPeople(callee.onCall, facts, config).map((call) => ({ ...call, ...duty }));
    return untilReached(onCall, callee, facts, config);
  }
  const isReached =
    !config.channels.has(name) ||
    beside.some((one) => config.callees?.has(one) === true || reaches(one, facts, config));
  return isReached ? atOnce([name]) : untilReached(atOnce([name]), NOBODY, facts, config);
}

/** Its fallback stands in unless another rotation or a person does, and the rest only if nobody is reached. */
function duringOffHours(
  callee: Callee,
  beside: readonly string[],
  facts: AlertFacts,
  config: RoutingConfig,
): Call[] {
  const callees = beside.flatMap((name) => config.callees?.get(name) ?? []);
  if (callees.some(({ isOffHours }) => isOffHours !== true)) return [];
  const isReached = beside.some((name) => reaches(name, facts, config));
  return isReached ? standingIn(atOnce(callee.fallback)) : untilReached([], callee, facts, config);
}

/** False for a channel whose teams, or whose `only`, do not have all of the alert's monitors. */
export function maySee(channel: string, facts: AlertFacts, config: RoutingConfig): boolean {
  const { teams = null, only } = config.channels.get(channel) ?? {};
  return seesAll(teams, facts, config) && seesAll(only ? [only] : null, facts, config);
}

function untilReached(
  first: readonly Call[],
  callee: Callee,
  facts: AlertFacts,
  config: RoutingConfig,
): Call[] {
  const calls = [...first];
  const isReached = () => calls.some(({ channel }) => reaches(channel, facts, config));
  if (isReached()) return calls;
  const { fallback, members } = callee;
  const shared = sharedChannels(config);
  const seeing = shared.filter((id) => maySee(id, facts, config));
  const isReplaced = callee !== NOBODY && seeing.some((id) => reaches(id, facts, config));
  for (const next of [
    atOnce(fallback.filter((id) => shared.includes(id))),
    [...atOnce(seeing), ...(isReplaced ? callKept(members, facts, config) : [])],
    ofPeople(members, facts, config),
    ofPeople(config.admins ?? [], facts, config),
  ]) {
    calls.push(...standingIn(next));
    if (isReached()) return calls;
  }
  return [...calls, ...standingIn(atOnce(shared))];
}

const standingIn = (calls: readonly Call[]): Call[] =>
  calls.map((call) => ({ ...call, isStandIn: true }));

/** Whether the channel works, gets the alert's details, and is read by people who answer for it. */
export function reaches(channel: string, facts: AlertFacts, config: RoutingConfig): boolean {
  const known = config.channels.get(channel);
  if (known === undefined || known.only !== undefined) return false;
  return known.isFailing !== true && maySee(channel, facts, config);
}

/** A person's delays count from their first channel that works. */
function ofPeople(people: readonly Contact[], facts: AlertFacts, config: RoutingConfig): Call[] {
  return people
    .filter(({ sees }) => seesAll(sees, facts, config))
    .flatMap(({ channels }) => {
      const working = channels.find(({ channel }) => reaches(channel, facts, config));
      const startMs = working?.afterMs ?? Infinity;
      return channels.map((one) => ({ ...one, afterMs: Math.max(0, one.afterMs - startMs) }));
    });
}

function sharedChannels({ channels }: RoutingConfig): string[] {
  return [...channels].flatMap(([id, { isPersonal, only }]) =>
    isPersonal === true || only ? [] : [id],
  );
}

const atOnce = (ids: readonly string[]): Call[] => ids.map((channel) => ({ channel, afterMs: 0 }));

function seesAll(
  teams: readonly ConfinedSelector[] | null,
  facts: AlertFacts,
  config: RoutingConfig,
) {
  if (teams === null) return true;
  const named = (facts.covers ?? []).map((id) => config.subjects.get(id)?.monitor ?? null);
  const monitors = named.length > 0 ? named : monitorsOf(facts, config);
  return monitors.every((one) => isWithin(one, teams));
}

const isWithin = (monitor: Selectable | null, teams: readonly ConfinedSelector[]): boolean =>
  monitor !== null && teams.some((selector) => isSelected(monitor, selector));

/** Null for one that is not known. */
function monitorsOf({ monitor, about = [] }: AlertFacts, { subjects }: RoutingConfig) {
  const others = about.filter((id) => id !== monitor?.id);
  return [monitor, ...others.map((id) => subjects.get(id)?.monitor ?? null)];
}

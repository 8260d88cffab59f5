/** Loads the router's current configuration. */
import {
  applyHours,
  maintenanceOf,
  type ChannelFacts,
  type PlannedWindow,
  type RoutingConfig,
} from '@trustmonitor/alerting';
import {
  confineChannel,
  channelKindOf,
  confine,
  matchTeam,
  type QuarantineReason,
  type Routing,
  type Selector,
  type Team,
} from '@trustmonitor/protocol';
import { selectPlanners } from '../../history/maintenance/maintenance-table.ts';
import { runningWindows } from '../../history/maintenance/running.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import {
  channelIdOf,
  isCall,
  selectLimitedChannels,
  selectReceivers,
  type LimitedChannel,
  selectSealedChannels,
  type Receiver,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectDrains } from '../../fleet/drains/drains-table.ts';
import { selectQuarantine } from '../../fleet/quarantine/quarantine-table.ts';
import { selectSettingsInUse, type SettingsInUse } from './settings-table.ts';
import { selectOpenSilences } from './silences-table.ts';
import type { SubjectCache } from './subject-cache.ts';
import { selectSubjects } from './subjects-table.ts';
import { quarantinedIn } from '../../fleet/quarantine/plan.ts';
import {
  adminsAmong,
  calleeAt,
  calleesIn,
  calleesOf,
  listCalleeRoles,
  listVolunteers,
  responderOf,
  type OwnAlerts,
  type Staff,
} from '../../recipients/on-call/callees.ts';
import { loadPeople, storedChannelsOf } from '../../recipients/on-call/people.ts';
import { selectRotations } from '../../recipients/on-call/rotations-table.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { selectTeams, confineRoutes } from '../../platform/teams/index.ts';
import { selectFormers } from '../../recipients/channels/former-table.ts';

/** The most alerts in one message. */
const MAX_ITEMS = 100;
const MAX_INBOUND_ITEMS = 1_000;
/** For a channel that needs one request per alert. */
const MAX_REQUESTS = 20;

const REASONS: Readonly<Record<QuarantineReason, string>> = {
  canaries: 'its connectivity checks fail',
  flagged: 'its agents send forged results',
  lost: 'none of its agents is connected',
};

/** `keys`: the subjects of the alerts, see `selectSubjects`. */
export async function readRoutingConfig(
  db: Queryable,
  atMs: number,
  keys: readonly string[] = [],
  cache?: SubjectCache,
): Promise<RoutingConfig> {
  return (await readRouting(db, atMs, keys, undefined, cache)).configAt(atMs);
}

/** What the database cannot say while it is away. */
interface Later {
  /** The own routes of monitors that are down. */
  readonly alerts?: readonly OwnAlerts[];
  readonly failing?: readonly string[];
}

export interface ReadRouting {
  /** Shared and personal ones, and their former destinations. */
  readonly channels: readonly StoredChannel[];
  readonly people: Staff['people'];
  readonly teams: readonly Team[];
  /** Follows the handovers and the routes' hours since it was read. */
  configAt(atMs: number, later?: Later): RoutingConfig;
}

/** `unsaved` replaces the stored tree. */
export async function readRouting(
  db: Queryable,
  readAtMs: number,
  keys: readonly string[] = [],
  unsaved?: Routing,
  cache?: SubjectCache,
): Promise<ReadRouting> {
  const uses = await selectSettingsInUse(db, readAtMs);
  const written = unsaved ?? (uses.tree ? await selectRouting(db) : null) ?? {};
  const rules = await readRules(db, readAtMs, keys, uses, cache);
  const stored = uses.channels ? await selectSealedChannels(db) : [];
  const known = await readKnown(db, stored, uses);
  const retired = uses.formers ? await selectFormers(db) : [];
  const formers = retired.map(({ stored: old, ...former }) => ({
    ...former,
    perGroup: old ? readFacts(old.definition).perGroup : undefined,
  }));
  const tree = await confineRoutes(db, written, (name) => listCalleeRoles(name, known));
  const own = [...rules.subjects.values()]
    .map(({ alerts }) => alerts)
    .filter((one) => one !== null);
  return {
    channels: [
      ...stored,
      ...known.limited,
      ...known.personal,
      ...retired.flatMap((one) => one.stored ?? []),
    ].map((one) => inheritWording(one, written)),
    people: known.people,
    teams: known.teams,
    configAt(atMs, { alerts = [], failing = [] } = {}) {
      const named = [...calleesIn(tree), ...[...own, ...alerts].flatMap(calleesOf)];
      const names = [...new Set(named.map(({ name }) => name))].toSorted();
      const now = { ...known, failing: [...known.failing, ...failing] };
      const { version, ...recipients } = recipientsAt(tree, names, now, atMs);
      return {
        ...rules,
        ...recipients,
        formers,
        version: `${version}${formers.at(-1)?.number ?? ''}`,
      };
    },
  };
}

/** Who and what can be notified. `stored`: the shared channels. */
export async function readKnown(
  db: Queryable,
  stored: readonly StoredChannel[],
  uses = { people: true, rotations: true, teams: true, limited: true },
): Promise<Known> {
  const limited = uses.limited ? await selectLimitedChannels(db) : [];
  const people = uses.people ? await loadPeople(db, stored) : [];
  const personal = storedChannelsOf(people);
  return {
    people,
    personal,
    rotations: uses.rotations ? await selectRotations(db) : [],
    channels: stored.length === 0 ? [] : await selectReceivers(db),
    limited,
    teams: uses.teams && stored.length + limited.length > 0 ? await selectTeams(db) : [],
    failing: personal.length === 0 ? [] : await selectFailingChannels(db),
  };
}

async function readRules(
  db: Queryable,
  atMs: number,
  keys: readonly string[],
  uses: SettingsInUse,
  cache?: SubjectCache,
): Promise<Omit<RoutingConfig, 'version' | 'channels' | 'tree'>> {
  const windows = uses.maintenance ? await runningWindows(db, atMs) : [];
  const planners = await selectPlanners(db, windows);
  const quarantined = uses.quarantine ? quarantinedIn(await selectQuarantine(db)) : [];
  const drained = uses.drains ? [...(await selectDrains(db)).region.keys()] : [];
  const silences = uses.silences ? await selectOpenSilences(db, new Date(atMs)) : [];
  return {
    subjects: await selectSubjects(db, keys, cache?.read),
    silences: silences.map(({ id, match, claim, startsAt, endsAt, reason, createdBy }) => ({
      id,
      match: confine(match, claim),
      reason,
      createdBy,
      fromMs: startsAt.getTime(),
      untilMs: endsAt.getTime(),
    })),
    regionsOut: new Map([
      ...quarantined.map(({ region, reason }): [string, string] => [region, REASONS[reason]]),
      ...drained.map((region): [string, string] => [region, 'it is drained']),
    ]),
    mutesOf: muteDuring(windows, planners),
  };
}

/** `planners`: by window, the person who wrote it last. */
export function muteDuring(
  windows: readonly PlannedWindow[],
  planners?: ReadonlyMap<string, string>,
): RoutingConfig['mutesOf'] {
  return (monitor, at) => {
    const found = maintenanceOf(windows, monitor, at);
    if (found === null) return [];
    const { id, until, reason } = found;
    return [{ kind: 'maintenance', by: id, untilMs: until, why: reason, who: planners?.get(id) }];
  };
}

export interface Known extends Staff {
  readonly channels: readonly Receiver[];
  readonly limited: readonly LimitedChannel[];
  readonly personal: readonly StoredChannel[];
  readonly teams: readonly Team[];
  readonly failing: readonly string[];
}

/** The rules and channels, and whom the `names` of people and rotations stand for at that time. */
export function recipientsAt(tree: Routing, names: readonly string[], known: Known, atMs: number) {
  const { channels, personal, teams, failing, people } = known;
  const callees = names.map((name) => [name, calleeAt(name, known, atMs)] as const);
  const admins = adminsAmong(people).flatMap(responderOf);
  const readShared = (channel: Receiver, only?: Selector): [string, ChannelFacts] => {
    const { id, receiver } = channel;
    const own = teams.filter((team) => team.channels.includes(id)).map(matchTeam);
    const limits = { ...(own.length > 0 && { teams: own }), ...(only && { only }) };
    return [id, { ...readFacts(channel), receiver, ...limits }];
  };
  const shared = channels.map((channel) => readShared(channel));
  const limited = known.limited.map(({ definition, receiver }) =>
    readShared({ ...definition, receiver }, confineChannel(definition)),
  );
  const owners = new Map(
    people.flatMap((one) => one.channels.map(({ id }) => [id, one.token.name] as const)),
  );
  const ofPeople = personal.map((one): [string, ChannelFacts] => {
    const id = channelIdOf(one);
    const isFailing = failing.includes(id);
    const facts = readFacts(one.definition);
    // A summary for each monitor that joins would ring the person again.
    const once = facts.perGroup && { perGroup: 'page' as const };
    return [id, { ...facts, ...once, isPersonal: true, isFailing, owner: owners.get(id) ?? '' }];
  });
  const { all, unrouted } = listVolunteers(people);
  const volunteers = { all: all.flatMap(responderOf), unrouted: unrouted.flatMap(responderOf) };
  const more = {
    callees,
    ofPeople,
    teams,
    admins,
    ...(all.length + unrouted.length > 0 && volunteers),
    ...(limited.length > 0 && { limited }),
  };
  const hasMore = Object.values(more).some(({ length }) => length > 0);
  const version = digestOfState({ tree, channels, ...(hasMore && more) }).slice(0, 16);
  return {
    ...applyHours({ tree, version }, atMs),
    channels: new Map([...shared, ...limited, ...ofPeople]),
    callees: new Map(callees),
    admins,
    volunteers,
  };
}

export function readFacts(channel: Pick<Receiver, 'type' | 'by'>): ChannelFacts {
  const { needsRequestPerAlert, isPaging, isPhone, isProgram, perGroup } = channelKindOf(
    channel.type,
  ).traits;
  return {
    ...(needsRequestPerAlert
      ? { maxItems: MAX_REQUESTS }
      : { maxItems: MAX_ITEMS, maxInboundItems: MAX_INBOUND_ITEMS }),
    isPaging,
    isPhone,
    ...(isCall(channel) && { isCall: true }),
    ...(isProgram && { isProgram }),
    ...(perGroup !== 'each' && { perGroup }),
  };
}

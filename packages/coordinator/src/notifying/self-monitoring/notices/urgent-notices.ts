/** Finds the problems of the monitoring itself that can arise within seconds. */
import type { Bus } from '@trustmonitor/bus';
import { type QuarantineReason, RENEW_ADVICE } from '@trustmonitor/protocol';
import { nameCredential } from '../../../messages/kinds/notice.ts';
import { clockSentences, type ComparedClocks } from '../../../fleet/clocks/index.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { Refusal } from '../../../core/loop/refusals.ts';
import { LOST_IN_DATABASE_AFTER_MS } from '../../../core/agents/lost.ts';
import type { StoredChannel } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import {
  selectCutOff,
  isAnyConnected,
  type CutOff,
} from '../../../platform/leases/coordinators-table.ts';
import { selectRefused } from '../../../platform/store/checkpoints.ts';
import { selectDrains } from '../../../fleet/drains/drains-table.ts';
import { selectQuarantine } from '../../../fleet/quarantine/quarantine-table.ts';
import { selectHeldFleets, type HeldFleet } from '../../../fleet/brake/brake-table.ts';
import { findLostRegions, mayHaveLostRegions } from '../../../fleet/quarantine/lost-regions.ts';
import { quarantinedIn, type RegionRecord } from '../../../fleet/quarantine/plan.ts';
import {
  selectCoordinatorStates,
  type StoredCoordinatorState,
} from '../coordinator-state-table.ts';
import { stepsPassed, type Ending } from '../expiry/expiries.ts';
import { lostRegionNotices } from './lost-notices.ts';
import { isSame, type FiringNotice, type Notice } from './notices.ts';
import { weighOwnFaults } from './own-faults.ts';
import { findOutdatedAgents, type KnownAgents } from './outdated-agents.ts';
import { refusalNotices } from './refusal-notices.ts';
import { shortageNotices, type Machine } from './shortage-notices.ts';
import { listSome } from '../../../platform/runtime/text.ts';

/** A withheld quarantine is refreshed every 10 s. */
const WITHHELD_FOR_MS = 30_000;
/** A held fleet is refreshed every 10 s. */
const HELD_FOR_MS = 30_000;
/** The brake comes and goes within one disturbance, which is one notice. */
const HELD_NOTICE_MS = 600_000;
/** A witness that refuses for this long will not recover unaided. */
const REFUSED_FOR_MS = 15_000;
const ABOUT_REGIONS: readonly Notice['topic'][] = ['region.lost', 'region.quarantined'];

/** What this coordinator knows about itself and the agents without the database. */
export interface OwnState {
  /** Why the self-check fails, or null. */
  readonly failing: string | null;
  /** Whether it fails only to sign, so that outages are still notified. */
  readonly isOnlyUnsigned: boolean;
  /** Whether it fails only by overload, so that outages are notified late. */
  readonly isOverloaded: boolean;
  /** Whether alerts are raised and not routed, which no other notice explains. */
  readonly isUnrouted: boolean;
  readonly refusals?: readonly Refusal[] | undefined;
  readonly isOutboxUnwritable: boolean;
  /** Whether it or an agent has just started. */
  readonly isSettling: boolean;
  /** Those that get notices, as last read. */
  readonly channels: readonly StoredChannel[];
  /** This coordinator first. */
  readonly machines: readonly [Machine, ...Machine[]];
}

export interface NoticeDeps {
  /** This coordinator's name. */
  readonly name: string;
  readonly own?: OwnState | null;
  /** Whether the database has only just returned, so that others may not have registered again. */
  readonly isStale?: boolean;
  readonly database: Queryable;
  readonly bus: Pick<Bus, 'connected'>;
  readonly keyRings: Pick<KeyRings, 'members' | 'voters'>;
  /** Expiring certificates and keys, if they are tracked. */
  readonly expiries?: { readonly known: readonly Ending[] };
  readonly clocks?: ComparedClocks;
  readonly roster?: KnownAgents;
}

/** One statement while all is well. */
export function readUrgentFacts({ database, keyRings, name }: NoticeDeps, nowMs: number) {
  const poll = polled(database);
  return Promise.all([
    mayHaveLostRegions(database, keyRings, LOST_IN_DATABASE_AFTER_MS, nowMs),
    selectDrains(poll),
    selectQuarantine(poll),
    selectHeldFleets(poll, new Date(nowMs - HELD_FOR_MS)),
    selectCoordinatorStates(poll, name),
    selectRefused(poll, new Date(nowMs - REFUSED_FOR_MS)),
    selectCutOff(poll),
  ]);
}

export type UrgentFacts = Awaited<ReturnType<typeof readUrgentFacts>>;

/** Lists causes before their consequences. `known`: the open notices. */
export async function findNotices(
  deps: NoticeDeps,
  known: readonly FiringNotice[],
  nowMs: number,
  facts?: UrgentFacts,
): Promise<Notice[]> {
  const { database, keyRings } = deps;
  const [mayHaveLost, { region: drained }, quarantine, held, others, refused, cutOff] =
    facts ?? (await readUrgentFacts(deps, nowMs));
  const lost = mayHaveLost
    ? await findLostRegions(database, keyRings, LOST_IN_DATABASE_AFTER_MS, nowMs)
    : [];
  // Drained regions raise no new notices. An open one stays open, since ending it would announce a recovery.
  const isNews = ({ topic, subject }: Notice): boolean =>
    !ABOUT_REGIONS.includes(topic) ||
    !drained.has(subject) ||
    known.some((one) => isSame(one, { topic, subject }));
  const shortages = weighOwnFaults(shortageNotices(machinesOf(deps, others), known, nowMs), {
    keyRings,
    quarantine,
    drained,
  });
  return [
    ...(await brokerNotices(deps, known, { cutOff, lost, drained })).filter(isNews),
    ...wrongClocks(deps, nowMs),
    ...(deps.roster === undefined ? [] : findOutdatedAgents(deps.roster, keyRings)),
    ...withheldRegions([...quarantine.values()], lost, nowMs),
    ...quarantinedIn(quarantine).map(quarantinedRegion).filter(isNews),
    ...shortages,
    // The agents' notices share its topic, so they do not inhibit it.
    ...failingSelfCheck(deps.own ?? null).map((one) =>
      one.blinds && shortages.some(({ blinds }) => blinds) ? { ...one, isQuiet: true } : one,
    ),
    ...failingSigners(deps, others),
    ...refusalNotices(listRefusals(deps, others), known),
    ...heldFleet(held, known, nowMs),
    ...endingSoon(deps.expiries?.known ?? [], nowMs - (deps.clocks?.unconfirmedMs ?? 0)),
    ...refusedLog(refused),
  ];
}

function wrongClocks({ clocks }: NoticeDeps, nowMs: number): Notice[] {
  const found = clocks === undefined ? [] : clockSentences(clocks, nowMs);
  return found.map((one) => ({ topic: 'clock.wrong', ...one, blinds: false }));
}

/**
 * While no coordinator reaches the broker, the regions' state is unknown and stays as it was. If only
 * one is cut off, the others take over its monitors.
 */
async function brokerNotices(
  deps: NoticeDeps,
  known: readonly FiringNotice[],
  {
    cutOff,
    lost,
    drained,
  }: { cutOff: CutOff[]; lost: string[]; drained: ReadonlyMap<string, unknown> },
): Promise<Notice[]> {
  if (!deps.bus.connected && !(await isAnyConnected(deps.database))) {
    const detail = 'No coordinator reaches the broker: no checks are running';
    return [
      { topic: 'broker.away', subject: '', detail, blinds: true },
      ...known.filter(({ topic }) => topic === 'region.lost'),
    ];
  }
  return [
    ...cutOff.map(({ name: subject, server }): Notice => {
      const fault =
        server === null
          ? 'does not reach the broker'
          : `hears no quorum of regions over the broker ${server}`;
      const detail = `The coordinator ${subject} ${fault}: others check its monitors`;
      return { topic: 'broker.away', subject, detail, blinds: false };
    }),
    ...lostRegionNotices(deps.keyRings.members, { lost, drained }, known),
  ];
}

const REASONS: Readonly<Record<QuarantineReason, string>> = {
  canaries: 'its connectivity checks fail',
  flagged: 'its agents send forged results',
  lost: 'none of its agents is connected',
};

/** A lost region is notified as `region.lost` instead. */
function quarantinedRegion({ region: subject, reason }: RegionRecord): Notice {
  const detail = `${subject} is in quarantine and has no vote: ${REASONS[reason]}`;
  const isQuiet = reason === 'lost';
  return {
    topic: 'region.quarantined',
    subject,
    detail,
    blinds: false,
    isConfirmed: true,
    isQuiet,
  };
}

const isWithheld = ({ withheldAtMs: at }: RegionRecord, nowMs: number): boolean =>
  at !== null && nowMs - at < WITHHELD_FOR_MS;

/** A region that was only lost is reliable as soon as it is back. One that has lost its line has its agents' notices. */
function withheldRegions(
  records: readonly RegionRecord[],
  lost: readonly string[],
  nowMs: number,
): Notice[] {
  const regions = records
    .filter((record) => isWithheld(record, nowMs) && record.reason !== 'canaries')
    .filter(({ region, reason }) => reason !== 'lost' || lost.includes(region))
    .map(({ region }) => region);
  if (regions.length === 0) return [];
  const detail =
    `${regions.join(', ')} cannot vote reliably, and the other regions are too few to decide without ` +
    'them: none is put in quarantine';
  return [{ topic: 'quarantine.withheld', subject: '', detail, blinds: true }];
}

/** Uses the counts from the start of the hold, and is notified once. */
function heldFleet(
  held: readonly HeldFleet[],
  known: readonly FiringNotice[],
  nowMs: number,
): Notice[] {
  if (held.length === 0) {
    return known.filter(
      ({ topic, sinceMs }) => topic === 'fleet.held' && nowMs - sinceMs < HELD_NOTICE_MS,
    );
  }
  const total = (of: (one: HeldFleet) => number): number => held.reduce((n, one) => n + of(one), 0);
  const changed = total(({ flipped }) => flipped);
  const settled = total((one) => one.settled);
  const detail =
    `${changed} of ${settled} monitors fail within a minute. Their incidents open after one more ` +
    'check, which rules out a fault of the agents’ own connections';
  return [{ topic: 'fleet.held', subject: '', detail, blinds: false, isConfirmed: true }];
}

/** The notice of each threshold replaces that of the one before, so that each is notified. */
function endingSoon(expiries: readonly Ending[], nowMs: number): Notice[] {
  return expiries.flatMap((ending): Notice[] => {
    const at = new Date(ending.endsAtMs).toISOString().slice(0, 10);
    const advice = ending.name === 'key ring' ? `: ${RENEW_ADVICE}` : '';
    const detail = `The ${nameCredential(ending.name)} ${ending.endsAtMs <= nowMs ? 'expired' : 'expires'} on ${at}${advice}`;
    const replaces = stepsPassed(ending, nowMs).map(
      (days) => `${ending.name}, ${days === 1 ? '1 day' : `${days} days`}`,
    );
    const subject = replaces.pop();
    if (subject === undefined) return [];
    const topic = 'credential.ending';
    return [{ topic, subject, detail, replaces, blinds: false, isConfirmed: true }];
  });
}

function refusedLog(refused: string | null): Notice[] {
  if (refused === null) return [];
  const detail = `Agents refuse to sign the transparency log, so new incidents have no evidence: ${refused}`;
  return [{ topic: 'log.refused', subject: '', detail, blinds: false, isConfirmed: true }];
}

function listRefusals({ own }: NoticeDeps, others: readonly StoredCoordinatorState[]): Refusal[] {
  return [own, ...others.filter(({ isGone }) => !isGone)].flatMap((one) => one?.refusals ?? []);
}

function machinesOf(
  { own, isStale }: NoticeDeps,
  others: readonly StoredCoordinatorState[],
): Machine[] {
  const coordinators = others
    .filter(({ isGone }) => !isGone || isStale === true)
    .map(({ name, startedAtMs, shortages, isGone }) => ({
      name: `coordinator ${name}`,
      startedAtMs,
      shortages: isGone ? null : shortages,
    }));
  return [...(own?.machines ?? []), ...coordinators];
}

/** It waits `HOLD_MS` like the causes that have notices of their own, so that those come first. */
function failingSelfCheck(own: OwnState | null): Notice[] {
  if (own === null || own.failing === null || own.isOnlyUnsigned) return [];
  const effect = own.isOverloaded ? 'notifications are late' : 'outages go unnoticed';
  const detail = `The self-check fails, so ${effect}: ${own.failing}`;
  const blinds = !own.isUnrouted && !own.isOverloaded;
  return [{ topic: 'selfcheck.failing', subject: '', detail, blinds }];
}

/** One notice for all: coordinators mostly lack the same key. */
function failingSigners(
  { own, name, isStale }: NoticeDeps,
  others: readonly StoredCoordinatorState[],
): Notice[] {
  const all = [
    { name, unsigned: own?.isOnlyUnsigned === true ? own.failing : null },
    ...others.filter(({ isGone }) => !isGone || isStale === true),
  ];
  const failing = all.filter(({ unsigned }) => unsigned !== null);
  const reason = failing[0]?.unsigned ?? null;
  if (reason === null) return [];
  const where = all.length === 1 ? '' : ` on ${listSome(failing.map((one) => one.name))}`;
  const detail = `The self-check fails${where}, so incidents get no evidence: ${reason}`;
  return [{ topic: 'selfcheck.failing', subject: 'signing', detail, blinds: false }];
}

/**
 * Drains regions and agents for planned work, and returns them to service.
 *
 *     voting  -- drained, if the rest can reach a quorum or with force --> drained
 *     drained -- undrained ----------------------------------------------> voting, at once
 *
 * A drained region stays a member of rounds but gets no jobs: it abstains, k is unchanged, and it
 * raises no notices. It gets no probation jobs either, so it cannot leave quarantine meanwhile.
 *
 * A drained agent stops taking jobs after its next keepalive. It stays connected, delivers its
 * results and cosigns; the region's other agents take its jobs.
 */
import {
  TrustMonitorError,
  formatTimestamp,
  type DrainInput,
  type LiveEvent,
  type ActReview,
} from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { NO_VOTE_AFTER_MS } from '../../core/agents/lost.ts';
import { quarantinedIn, type RegionRecord } from '../quarantine/plan.ts';
import { findLostRegions } from '../quarantine/lost-regions.ts';
import { selectAliveAgents } from '../../platform/store/agents.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  deleteDrain,
  selectDrains,
  upsertDrain,
  selectQuorumGroups,
  type Drain,
  type DrainKind,
  type Drains,
} from '../drains/drains-table.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockQuarantine, selectQuarantine } from '../quarantine/quarantine-table.ts';
import { undecidedWithout, type Undecided } from '../drains/rule.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

export interface DrainDeps {
  readonly database: Database;
  readonly keyRings: Pick<KeyRings, 'members' | 'voters'>;
}

/** A region, or an agent with its region. */
export interface Drainable {
  readonly kind: DrainKind;
  readonly name: string;
  readonly region: string;
}

const SHOWN = 3;

/** Repeating it only updates the reason. Throws `drain.too_few` unless forced. */
export async function drain(
  what: Drainable,
  { reason = '', force = false }: DrainInput,
  actor: Actor,
  deps: DrainDeps,
  nowMs: number,
): Promise<Drain> {
  const { kind, name } = what;
  return deps.database.transaction(async (tx) => {
    // Shares the quarantine's lock: together they could remove too many regions.
    const quarantine = await lockQuarantine(tx);
    const drains = await selectDrains(tx);
    const before = drains[kind].get(name);
    if (before?.reason === reason) return before;
    if (before === undefined && !force) {
      const refusal = await findRefusal(tx, what, deps, { drains, quarantine, nowMs });
      if (refusal !== null) throw refusal;
    }
    const now: Drain = { sinceMs: nowMs, by: actor.name, ...before, reason };
    await upsertDrain(tx, kind, name, now);
    const action = `${kind}.drained`;
    await insertAudit(tx, { actor, action, subject: name, detail: { reason, force } });
    if (before === undefined) await publishEvent(tx, what, 'drained', actor, nowMs);
    return now;
  });
}

/** Null if it is drained already. */
export async function reviewDrain(
  what: Drainable,
  deps: DrainDeps,
  nowMs: number,
): Promise<ActReview | null> {
  const [{ kind, name, region }, { database }] = [what, deps];
  const drains = await selectDrains(database);
  if (drains[kind].has(name)) return null;
  const state = { drains, quarantine: await selectQuarantine(database), nowMs };
  const refusal = await findRefusal(database, what, deps, state);
  const review = describeAct('Drain', kind, name, [
    'It runs no checks until you undrain it, and is not reported as lost.',
    refusal === null && kind === 'region' && 'Every monitor keeps enough regions for its quorum.',
    refusal !== null && `${refusal.message.charAt(0).toUpperCase()}${refusal.message.slice(1)}.`,
    refusal !== null &&
      (kind === 'region'
        ? 'Their outages go unnoticed meanwhile.'
        : `Checks wait for the vote of ${region} in vain, unless you drain the region instead.`),
  ]);
  return refusal === null ? review : { ...review, action: 'Drain anyway' };
}

/** Idempotent. */
export async function undrain(
  what: Drainable,
  actor: Actor,
  { database }: Pick<DrainDeps, 'database'>,
  nowMs: number,
): Promise<void> {
  const { kind, name } = what;
  await database.transaction(async (tx) => {
    if (!(await deleteDrain(tx, kind, name))) return;
    await insertAudit(tx, { actor, action: `${kind}.undrained`, subject: name });
    await publishEvent(tx, what, 'undrained', actor, nowMs);
  });
}

async function publishEvent(
  tx: Queryable,
  { kind, name, region }: Drainable,
  change: 'drained' | 'undrained',
  { name: by }: Actor,
  nowMs: number,
): Promise<void> {
  const common = { at: formatTimestamp(nowMs), region, by };
  const event: LiveEvent =
    kind === 'region'
      ? { type: `region.${change}`, ...common }
      : { type: `agent.${change}`, agent: name, ...common };
  await insertEvents(tx, [event]);
}

/** The regions that already have no vote. */
interface FleetState {
  readonly drains: Drains;
  readonly quarantine: ReadonlyMap<string, RegionRecord>;
  readonly nowMs: number;
}

const findRefusal = (db: Queryable, what: Drainable, deps: DrainDeps, state: FleetState) =>
  what.kind === 'agent'
    ? refuseLastAgent(db, what, state)
    : refuseLostQuorums(db, what.name, deps, state);

async function refuseLostQuorums(
  tx: Queryable,
  region: string,
  { keyRings }: DrainDeps,
  { drains, quarantine, nowMs }: FleetState,
): Promise<TrustMonitorError | null> {
  const lost = await findLostRegions(tx, keyRings, NO_VOTE_AFTER_MS, nowMs);
  const quarantined = quarantinedIn(quarantine).map((record) => record.region);
  const silent = new Set([...drains.region.keys(), ...quarantined, ...lost]);
  const undecided = undecidedWithout(
    region,
    await selectQuorumGroups(tx),
    keyRings.members,
    silent,
  );
  if (undecided.length === 0) return null;
  const count = undecided.reduce((sum, { monitors }) => sum + monitors, 0);
  const what = count === 1 ? '1 monitor' : `${count} monitors`;
  const shown = undecided.slice(0, SHOWN).map(wordsOf).join('; ');
  return new TrustMonitorError(
    'drain.too_few',
    `without ${region} ${what} could not be judged: ${shown}`,
    {
      hint: 'Wait until other regions vote again, lower the quorum, or run the command with --force.',
    },
  );
}

function wordsOf({ example, required, left }: Undecided): string {
  return `${example} needs ${required} independent region${required === 1 ? '' : 's'} and would have ${left}`;
}

/** A voting region must keep at least one agent. */
async function refuseLastAgent(
  tx: Queryable,
  { name, region }: Drainable,
  { drains, nowMs }: FleetState,
): Promise<TrustMonitorError | null> {
  if (drains.region.has(region)) return null;
  const alive = await selectAliveAgents(tx, new Date(nowMs - NO_VOTE_AFTER_MS));
  const here = alive.filter((one) => one.region === region);
  if (here.every(({ agent }) => agent !== name) || here.length > 1) return null;
  return new TrustMonitorError(
    'drain.too_few',
    `no other agent of ${region} is alive to take the jobs of ${name}`,
    {
      hint: `Drain the region ${region} instead, so that checks do not wait for its vote, or run the command with --force.`,
    },
  );
}

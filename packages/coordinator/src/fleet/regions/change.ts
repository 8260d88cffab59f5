/**
 * Adds, changes and removes regions. Each throws `input.invalid` with the refusal of its plan.
 *
 * A removal has three steps, and can be repeated after any of them:
 *
 *     1. the root makes the region private, so that its agents are no witnesses
 *     2. once the witnesses have cosigned that, its agents are revoked
 *     3. the root takes it off the regions that agents can join
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { withPrivacy, withoutJoining, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  PRIVATE_OPERATOR,
  TrustMonitorError,
  type RegionInput,
  type RegionPlan,
  type RegionPlanInput,
  type RegionRemovalInput,
} from '@trustmonitor/protocol';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { selectCosignedPlaces } from '../../platform/store/checkpoints.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  followPrivateRegions,
  selectRegionTeams,
  updateRegionTeam,
} from '../../platform/store/private-regions.ts';
import type { Enrolment } from '../enrolment/enrolment.ts';
import { planRegion, type PlanDeps } from './plan.ts';
import { nameRegion } from './region-names-table.ts';
import { forgetRegion } from './regions-table.ts';
import { openRootKey, publishAsRoot, type RootKeyDeps } from './root-key.ts';
import { stopHolding } from '../../platform/store/held-commit.ts';

export type RegionChangeDeps = RootKeyDeps &
  PlanDeps & { readonly database: Database; readonly enrolment: Pick<Enrolment, 'revoke'> };

type WantedRegion = Omit<RegionInput, 'id' | 'region'>;

const COSIGN_WITHIN_MS = 20_000;
const POLL_MS = 250;

export async function addRegion(
  region: string,
  { passphrase, name, ...wanted }: WantedRegion,
  actor: Actor,
  deps: RegionChangeDeps,
): Promise<void> {
  await requireAllowed(deps.database, region, { action: 'add', ...wanted }, deps);
  await stopHolding();
  const command = `add ${region}${writeFlags(wanted)}`;
  const root = openRootKey(command, passphrase, deps);
  const ring = deps.keyRings.ring.document;
  const { delegation } = ring;
  if (delegation === undefined) {
    throw new TrustMonitorError('enrolment.unavailable', 'no agents can join this network yet', {
      hint: `Run "trustmonitor regions ${command}".`,
    });
  }
  const { group = region, ...access } = wanted;
  const operator = access.private === true ? PRIVATE_OPERATOR : null;
  const regions = [...delegation.regions, { region, group, operator }];
  await publishAsRoot({ ...ring, delegation: { ...delegation, regions } }, root, actor, deps);
  if (name) await deps.database.transaction((tx) => nameRegion(tx, region, name, actor));
  if (access.private === true) await changeRegion(region, access, actor, deps);
}

export async function changeRegion(
  region: string,
  { passphrase, name, ...wanted }: WantedRegion,
  actor: Actor,
  deps: RegionChangeDeps,
): Promise<void> {
  const { database, keyRings } = deps;
  const change = { action: 'change', ...wanted } as const;
  const wasPrivate = keyRings.ring.isPrivate(region);
  const { needsRoot } = await requireAllowed(database, region, change, deps);
  if (needsRoot) {
    const isPrivate = wanted.private === true;
    const root = openRootKey(
      `set ${region}${isPrivate ? writeFlags({ private: true, team: wanted.team ?? null }) : ' --public'}`,
      passphrase,
      deps,
    );
    await publishAsRoot(withPrivacy(keyRings.ring, region, isPrivate), root, actor, deps);
  }
  await followPrivateRegions(database, keyRings.ring);
  if (name !== undefined) await database.transaction((tx) => nameRegion(tx, region, name, actor));
  const team = (await selectRegionTeams(database)).get(region) ?? null;
  if (!needsRoot && (wanted.team === undefined || wanted.team === team)) return;
  await database.transaction(async (tx) => {
    if (wanted.team !== undefined && keyRings.ring.isPrivate(region)) {
      // Planned again, while no team or monitor can change.
      await lock(tx, 'telling');
      await lock(tx, 'monitors');
      await requireAllowed(tx, region, change, deps);
      await updateRegionTeam(tx, region, wanted.team);
    }
    const before = { private: wasPrivate, team };
    const detail = { ...wanted, before, after: { ...before, ...wanted } };
    await insertAudit(tx, { actor, action: 'region.changed', subject: region, detail });
  });
}

export async function removeRegion(
  region: string,
  { passphrase }: RegionRemovalInput,
  actor: Actor,
  deps: RegionChangeDeps,
): Promise<void> {
  const { database, keyRings } = deps;
  await requireAllowed(database, region, { action: 'remove' }, deps);
  await stopHolding();
  const root = openRootKey(`remove ${region} --yes`, passphrase, deps);
  if (!keyRings.ring.isPrivate(region))
    await publishAsRoot(withPrivacy(keyRings.ring, region, true), root, actor, deps);
  await revokeRegion(region, actor, deps);
  await publishAsRoot(withoutJoining(keyRings.ring, region), root, actor, deps);
  await followPrivateRegions(database, keyRings.ring);
}

/** Step 2 of a removal. */
export async function revokeRegion(
  region: string,
  actor: Actor,
  deps: RegionChangeDeps,
): Promise<void> {
  const { database, keyRings, enrolment } = deps;
  await requireAllowed(database, region, { action: 'remove' }, deps);
  const { ring } = keyRings;
  if (!ring.isPrivate(region)) {
    throw invalidInput(
      '/region',
      `${region} is not private, so its agents may be witnesses`,
      `Run "trustmonitor regions delete ${region}".`,
    );
  }
  const findAgent = () => keyRings.ring.voters().find((voter) => voter.region === region)?.agent;
  if (findAgent() !== undefined)
    await awaitCosignatures(database, ring, `${region} is private now`);
  for (let agent = findAgent(); agent !== undefined; agent = findAgent())
    await enrolment.revoke(agent, actor);
  await database.transaction(async (tx) => {
    await forgetRegion(tx, region);
    await insertAudit(tx, { actor, action: 'region.revoked', subject: region });
  });
}

/** A revoked agent is disconnected, and the log would wait for its cosignature permanently. */
export async function awaitCosignatures(
  db: Queryable,
  { digest, isWitnessed }: TrustedKeyRing,
  change: string,
): Promise<void> {
  if (!isWitnessed) return;
  for (let waitedMs = 0; waitedMs < COSIGN_WITHIN_MS; waitedMs += POLL_MS) {
    if ((await selectCosignedPlaces(db, [digest])).get(digest)?.checkpoint !== null) return;
    await sleep(POLL_MS);
  }
  const message = `${change}, but keeps its agents until the witnesses have cosigned that`;
  throw new TrustMonitorError('enrolment.unavailable', message, {
    hint: 'Run "trustmonitor doctor" to see which witnesses are missing. Then remove the region again.',
  });
}

export async function requireAllowed(
  db: Queryable,
  region: string,
  change: RegionPlanInput,
  deps: RegionChangeDeps,
): Promise<RegionPlan> {
  const plan = await planRegion(db, region, change, deps);
  if (plan.refusal !== null) throw invalidInput('/region', plan.refusal);
  return plan;
}

function writeFlags({ group, private: isPrivate, team }: Omit<RegionPlanInput, 'action'>): string {
  return [group && ` --voting-group ${group}`, isPrivate && ' --private', team && ` --team ${team}`]
    .filter(Boolean)
    .join('');
}

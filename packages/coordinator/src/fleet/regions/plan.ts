/** Says what adding, changing or removing a region would do, and whether it is refused. */
import { isMajorityPolicy, keyIdOf, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  PUSH,
  isPush,
  type EnrolledRegion,
  type RegionPlan,
  type RegionPlanInput,
} from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { listSome } from '../../platform/runtime/text.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRegionTeams } from '../../platform/store/private-regions.ts';
import { selectTeams } from '../../platform/teams/index.ts';
import { describeMonitors, findEffects, listIds, type AlikeMonitors } from './effects.ts';
import { selectAlikeMonitors } from './regions-table.ts';

export interface PlanDeps {
  readonly keyRings: KeyRings;
  readonly settings: { readonly ownAgents?: ReadonlyMap<string, string> };
}

/** The region after the change. */
interface Wanted extends Required<EnrolledRegion> {
  readonly team: string | null;
}

/** Throws `not_found`, or `input.invalid` for a change that makes no sense. */
export async function planRegion(
  db: Queryable,
  region: string,
  input: RegionPlanInput,
  deps: PlanDeps,
): Promise<RegionPlan> {
  const { keyRings } = deps;
  await keyRings.refresh(db);
  const { ring, members } = keyRings.current;
  const wanted = await readWanted(db, region, input, keyRings);
  const isRemoved = input.action === 'remove';
  const before = members.filter((member) => !isPush(member));
  const after = [...before.filter((one) => one.region !== region), ...(isRemoved ? [] : [wanted])];
  const monitors = await selectAlikeMonitors(db);
  const { stranded, summary, ...effects } = findEffects(monitors, { region, before, after });
  const isMarked =
    wanted.private !== ring.isPrivate(region) ||
    (input.private === true && hasWitnesses(ring, region));
  const refusal =
    (isRemoved ? refuseRemoval(region, deps) : refuseTeam(wanted, monitors)) ??
    (isRemoved || wanted.private ? refuseNeededWitnesses(region, ring) : null) ??
    refuseStranded(region, stranded, isRemoved);
  return {
    ...effects,
    summary: [
      ...(isRemoved ? [] : describeAccess(wanted)),
      ...summary,
      ...describeAgents(wanted, isRemoved, ring),
    ],
    refusal,
    needsRoot: input.action !== 'change' || isMarked,
  };
}

async function readWanted(
  db: Queryable,
  region: string,
  input: RegionPlanInput,
  { ring, members }: KeyRings,
): Promise<Wanted> {
  const joinable = ring.document.delegation?.regions.find((one) => one.region === region);
  const isNew = input.action === 'add';
  if (isNew && (joinable !== undefined || region === PUSH.region)) {
    throw invalidInput(
      '/region',
      `the region ${region} exists already`,
      'Choose another name, or add an agent to that region.',
    );
  }
  const known = joinable ?? members.find((one) => one.region === region && !isPush(one));
  const usual = isNew
    ? region
    : found(known, `region ${region}`, '`trustmonitor regions` lists existing ones.').group;
  const { group = usual, private: isPrivate = !isNew && ring.isPrivate(region) } = input;
  const signed = (known ?? ring.document.keys.find((key) => key.region === region))?.group ?? group;
  if (group !== signed) {
    throw invalidInput(
      '/group',
      `the key ring has ${region} in the voting group ${signed}`,
      'Keep that voting group, or choose another name for the region.',
    );
  }
  if (isNew && known !== undefined && isPrivate !== ring.isPrivate(region)) {
    throw invalidInput(
      '/private',
      `${region} still has agents, and is ${isPrivate ? 'public' : 'private'}`,
      'Add it as it is, and then change it.',
    );
  }
  if (typeof input.team === 'string') await requireTeam(db, input.team, isPrivate);
  const { team = (await selectRegionTeams(db)).get(region) ?? null } = input;
  return { region, group, private: isPrivate, team: isPrivate ? team : null };
}

async function requireTeam(db: Queryable, team: string, isPrivate: boolean): Promise<void> {
  if (!isPrivate)
    throw invalidInput(
      '/team',
      'only a private region can belong to a team',
      'Make it private too.',
    );
  if ((await selectTeams(db)).some(({ id }) => id === team)) return;
  throw invalidInput(
    '/team',
    `there is no team ${team}`,
    '`trustmonitor teams` lists existing ones.',
  );
}

const listAgents = (ring: TrustedKeyRing, region: string): string[] =>
  ring.voters().flatMap((voter) => (voter.region === region ? voter.agent : []));

/** A private region has some if the command line of 0.7.0 has signed the key ring again. */
const hasWitnesses = (ring: TrustedKeyRing, region: string): boolean =>
  ring.trustedKeysOf('agent-witness').some((key) => key.region === region);

function describeAccess({ region, private: isPrivate, team }: Wanted): string[] {
  if (!isPrivate)
    return [`As a public region, ${region} checks every monitor that names no regions.`];
  return [
    `As a private region, ${region} checks only the monitors that name it, and may check its own network.`,
    team === null
      ? 'Every editor can use it.'
      : `Only the team ${team} can use it, and is notified of it.`,
  ];
}

function describeAgents(wanted: Wanted, isRemoved: boolean, ring: TrustedKeyRing): string[] {
  const agents = listAgents(ring, wanted.region);
  if (agents.length === 0) return [];
  if (isRemoved) return [`Its agents are revoked: ${listSome(agents)}.`];
  if (!wanted.private || ring.isPrivate(wanted.region)) return [];
  return [
    'Its agents stop witnessing the log. If you do not trust them, replace the secrets that they have had.',
  ];
}

function refuseRemoval(region: string, { keyRings: { ring }, settings }: PlanDeps): string | null {
  if (listAgents(ring, region).some((agent) => settings.ownAgents?.has(agent)))
    return `The server itself runs the agent of ${region}, and would add the region again. Make it private instead.`;
  if (ring.isPrivate(region) && hasWitnesses(ring, region))
    return `Agents of ${region} still witness the log. Run "trustmonitor regions edit ${region} --private" first.`;
  if (ring.document.delegation?.regions.some((one) => one.region === region)) return null;
  return `Agents cannot join ${region}, so only the root can revoke them: run "trustmonitor keys revoke" for their keys.`;
}

function refuseTeam({ region, team }: Wanted, monitors: readonly AlikeMonitors[]): string | null {
  if (team === null) return null;
  const foreign = listIds(
    monitors.filter(({ regions, teams }) => regions.includes(region) && !teams.includes(team)),
  );
  if (foreign.length === 0) return null;
  return `${region} is named by ${describeMonitors(foreign)} outside the team ${team}. Change their team or their regions first.`;
}

function refuseNeededWitnesses(region: string, ring: TrustedKeyRing): string | null {
  const witnesses = ring.trustedKeysOf('agent-witness');
  const isNamed = witnesses.some(
    (key) =>
      key.region === region &&
      ring.policy?.witnesses.some((one) => keyIdOf(one.key.publicKey) === key.kid),
  );
  if (isNamed && !isMajorityPolicy(ring.document))
    return `Your own witness policy names agents of ${region}. Take them out of it first.`;
  if (
    ring.policy === null ||
    witnesses.length === 0 ||
    witnesses.some((key) => key.region !== region)
  )
    return null;
  return `The agents of ${region} are the only witnesses of the log. Add a public region with an agent first.`;
}

function refuseStranded(region: string, ids: readonly string[], isRemoved: boolean): string | null {
  if (ids.length === 0) return null;
  const remedy = isRemoved ? 'choose other regions' : `name ${region} among the regions`;
  return `${describeMonitors(ids)} would get no verdict. For each, first ${remedy}, lower the quorum, or pause it.`;
}

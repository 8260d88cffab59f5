/** What the revocation of agents costs: their region's checks, quorums, and the witnesses of the log. */
import { PUSH, isPush, type ActReview } from '@trustmonitor/protocol';
import { NO_VOTE_AFTER_MS } from '../../core/agents/lost.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import {
  countAndName,
  describeAct,
  type Consequences,
} from '../../platform/runtime/describe-act.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { selectAliveAgents } from '../../platform/store/agents.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { describeMonitors, findEffects } from './effects.ts';
import { selectAlikeMonitors } from './regions-table.ts';
import { describeLogWithout, type WitnessDeps } from './witness-margin.ts';
import { refuseRevocation } from '../enrolment/join-request.ts';
import { selectJoinToken } from '../enrolment/join-tokens-table.ts';
import { listSlots, requirePermanent } from '../enrolment/slots.ts';

interface Deps {
  readonly database: Queryable;
  readonly keyRings: KeyRings;
  readonly clock: Clock;
}

/** Throws `not_found`, or `conflict` for an ephemeral agent. */
export async function reviewAgentRevocation(
  agent: string,
  deps: Deps & WitnessDeps,
): Promise<ActReview> {
  requirePermanent(agent);
  await deps.keyRings.refresh(deps.database);
  const { ring } = deps.keyRings;
  const region = found(agent === PUSH.agent ? null : ring.regionOf(agent), `agent ${agent}`);
  return describeAct('Revoke', 'agent', agent, [
    'Its results are rejected from now on. To return, it must join again.',
    ...(await describeRegion(region, [agent], deps)),
    describeLogWithout(agent, deps) ?? false,
  ]);
}

/** Throws `not_found`, or `conflict` for a one-time token that was used. */
export async function reviewTokenRevocation(id: string, deps: Deps): Promise<ActReview> {
  const { database, keyRings } = deps;
  await keyRings.refresh(database);
  const [token, slots] = [await selectJoinToken(database, id), listSlots(keyRings.ring, id)];
  const region = slots[0] === undefined ? null : keyRings.ring.regionOf(slots[0]);
  if (region === null && token?.usedBy !== null) throw refuseRevocation(id, token);
  return describeAct('Revoke', 'join token', id, [
    'No more agents can join with it.',
    ...(region === null
      ? []
      : [
          'The agents that have joined with it are revoked too.',
          ...(await describeRegion(region, slots, deps)),
        ]),
  ]);
}

async function describeRegion(
  region: string,
  revoked: readonly string[],
  { database, keyRings: { ring, members }, clock }: Deps,
): Promise<Consequences> {
  const others = ring
    .voters()
    .flatMap((one) => (one.region === region && !revoked.includes(one.agent) ? one.agent : []));
  if (others.length > 0) {
    const alive = await selectAliveAgents(database, new Date(clock() - NO_VOTE_AFTER_MS));
    const online = others.filter((name) => alive.some(({ agent }) => agent === name));
    return [
      online.length === 0
        ? `No other agent of ${region} is online and takes jobs, so ${region} has no vote until one does.`
        : `${region} keeps checking, with ${countAndName(online, 'agent')}.`,
    ];
  }
  const before = members.filter((one) => !isPush(one));
  const after = before.filter((one) => one.region !== region);
  const { summary, stranded } = findEffects(await selectAlikeMonitors(database), {
    region,
    before,
    after,
  });
  return [
    `The region ${region} is left without an agent.`,
    ...summary,
    stranded.length > 0 &&
      `Outages of ${describeMonitors(stranded)} go unnoticed until the region has an agent again.`,
  ];
}

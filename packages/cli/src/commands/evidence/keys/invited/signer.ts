/**
 * The process that `regions add` leaves behind. It holds the root key until the invited agents have joined, for an hour
 * after the last invitation at most. One serves all invitations, so that their agents can join in any order.
 */
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { AwaitedJoinsResource, TrustMonitorError } from '@trustmonitor/protocol';
import { canonicalBytes, digestOf } from '@trustmonitor/evidence';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { startDetached } from '../../../../platform/detached.ts';
import { commandScript } from '@trustmonitor/supervisor/stack/scripts';
import { openChain } from '../chain.ts';
import { changeRing, rootSigners } from '../change.ts';
import type { ChangeOptions } from '../options.ts';
import { openInvitations, type Invitation, type Invitations } from './invitations.ts';
import { findObstacle, isSettled, planVersion, type Joining } from './plan.ts';
import { SignerMemory } from './memory.ts';
import { nullIfWithheld } from '../../../../platform/api/withheld.ts';

const POLL_MS = 1_000;
/** Without news, the key ring is read only this often. */
const LOOK_MS = 15_000;
/** Outlasts a restart of the server. */
const AWAY_MS = 120_000;

/** False if it has failed to get the key. */
export function startSigner(
  { logFile }: Invitations,
  options: ChangeOptions,
  { settings }: Context,
): Promise<boolean> {
  return startDetached({
    command: [process.execPath, commandScript(), 'keys', 'vouch', '--invited'],
    env: settings.environment,
    cwd: '.',
    input: JSON.stringify({ ...options, data: options.data ?? settings.dataDirectory }),
    logFile,
  });
}

/** Leaves out the invitations whose tokens are gone. */
export async function pollJoins(
  api: ApiClient,
  open: readonly Invitation[],
): Promise<(Invitation & Joining)[]> {
  if (open.length === 0) return [];
  const tokens = open.map(({ id }) => id);
  const { joins } = await api.post('/v1/agents/awaited-joins', AwaitedJoinsResource, { tokens });
  return open.flatMap((invitation) => {
    const join = joins.find(({ id }) => id === invitation.id);
    return join === undefined ? [] : { ...join, ...invitation };
  });
}

export async function runSigner(context: Context): Promise<void> {
  const given = JSON.parse(await text(process.stdin)) as ChangeOptions;
  const chain = await openChain(given, context.settings);
  const signers = await rootSigners(given, chain, chain.ring.document.root.keys);
  const invitations = openInvitations(given, context.settings);
  const memory = new SignerMemory();
  let unlock = await invitations.lock();
  context.terminal.print('Waiting for the invited agents.');
  while (unlock !== null) {
    await serve(invitations, memory, { ...given, signers }, context).finally(unlock);
    // An invitation may come just before the lock is released, and its own process then ends.
    unlock = (await invitations.list()).length > 0 ? await invitations.lock() : null;
  }
}

/** Until no invitation is left. Throws if the server stays away. */
export async function serve(
  invitations: Invitations,
  memory: SignerMemory,
  options: ChangeOptions,
  context: Context,
): Promise<void> {
  let [answeredAt, lookAt, known] = [performance.now(), 0, ''];
  for (let open = await invitations.list(); open.length > 0; open = await invitations.list()) {
    try {
      const api = await connectApi(options, context.settings);
      const isDue = performance.now() > lookAt;
      // Before the poll: an agent that is there while the token is unused has come by another one.
      const taken = new Set(
        isDue ? ((await api.agents().catch(nullIfWithheld)) ?? []).map(({ region }) => region) : [],
      );
      const joins = (await pollJoins(api, open)).filter(
        ({ agent, region }) => agent !== null || !taken.has(region),
      );
      const ended = open.filter(({ id }) => joins.every((join) => join.id !== id));
      const begun = joins.filter(({ agent }) => agent !== null);
      if (isDue || JSON.stringify(begun) !== known) {
        if (begun.length > 0) ended.push(...(await sign(begun, memory, options, context)));
        [known, lookAt] = [JSON.stringify(begun), performance.now() + LOOK_MS];
      }
      for (const one of ended) await invitations.remove(one);
      answeredAt = performance.now();
    } catch (error) {
      if (performance.now() > answeredAt + AWAY_MS) {
        for (const one of open) await invitations.remove(one);
        const regions = open.map(({ region }) => region).join(', ');
        context.terminal.say(
          `The server has been away for two minutes, so the root will not vouch for the agents of ${regions}. Once they have joined, run \`trustmonitor keys vouch\`.`,
        );
        throw error;
      }
    }
    await pause(POLL_MS);
  }
}

/** Returns the invitations that need nothing more, or are left to a person. */
async function sign(
  joins: readonly (Invitation & Joining)[],
  memory: SignerMemory,
  options: ChangeOptions,
  context: Context,
): Promise<readonly Invitation[]> {
  const { ring } = await openChain(options, context.settings);
  const next = planVersion(ring, joins, Date.now());
  if (next === null) return joins.filter((join) => isSettled(ring, join));
  // Asked after the key ring was read, because another invited agent may just have joined.
  const api = await connectApi(options, context.settings);
  const all = await pollJoins(api, await openInvitations(options, context.settings).list());
  const inRing = all.filter(({ region }) => next.keys.some((key) => key.region === region));
  const obstacle = findObstacle(ring, all) ?? memory.admit(ring, next, [...joins, ...inRing]);
  if (obstacle !== null) {
    const agents = joins.map(({ agent }) => agent).join(', ');
    context.terminal.say(`The root does not sign for ${agents}, because ${obstacle}.`);
    return joins;
  }
  const signed = await changeRing(options, context, ({ ring: now, isServed }) => {
    if (isServed && now.digest === ring.digest) return { ring: next };
    throw new TrustMonitorError('conflict', 'the key ring changed');
  });
  memory.newest = digestOf(canonicalBytes(signed));
  return [];
}

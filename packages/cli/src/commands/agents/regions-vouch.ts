/** How `regions add` has the root vouch for the new region's agent and no other, and `regions wait` for the outcome. */
import { setTimeout as pause } from 'node:timers/promises';
import {
  MAX_JOIN_TOKEN_SECONDS,
  TrustMonitorError,
  type JoinTokenResource,
  type KeyRing,
} from '@trustmonitor/protocol';
import { canonicalBytes, digestOf } from '@trustmonitor/evidence';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { nullIfWithheld } from '../../platform/api/withheld.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { reportWitnesses } from '../../platform/witnesses.ts';
import { openChain, type Chain } from '../evidence/keys/chain.ts';
import { openInvitations } from '../evidence/keys/invited/invitations.ts';
import { isSettled, listStrangers } from '../evidence/keys/invited/plan.ts';
import { pollJoins, startSigner } from '../evidence/keys/invited/signer.ts';
import type { ChangeOptions } from '../evidence/keys/options.ts';

const POLL_MS = 1_000;

/** Throws `conflict` if the root's signature would vouch for an agent that nobody invited from here. */
export async function checkStrangers(
  { ring }: Chain,
  api: ApiClient,
  options: ApiOptions,
  { settings }: Context,
): Promise<void> {
  if (!ring.isWitnessed || listStrangers(ring, []).length === 0) return;
  const open = await openInvitations(options, settings).list();
  const joins = await pollJoins(api, open).catch(nullIfWithheld);
  const strangers = listStrangers(ring, joins ?? []);
  if (strangers.length === 0) return;
  const message = `nothing was signed, because the root’s signature would also vouch for ${strangers.join(', ')}`;
  throw new TrustMonitorError('conflict', message, {
    hint: 'run `trustmonitor keys vouch` if you know these agents, or else `trustmonitor agents delete AGENT`; then add the region',
  });
}

/** False if that is left to a person. Never rejects, because the region exists and its token must be shown. */
export async function vouchOnJoin(
  { id, region, ring }: JoinTokenResource & { readonly ring: KeyRing },
  api: ApiClient,
  options: ChangeOptions,
  context: Context,
): Promise<boolean> {
  const invitations = openInvitations(options, context.settings);
  const after = digestOf(canonicalBytes(ring));
  const invitation = { id, region, after, untilMs: Date.now() + MAX_JOIN_TOKEN_SECONDS * 1_000 };
  try {
    // The token may lack the scope that shows who joins.
    if ((await pollJoins(api, [invitation]).catch(nullIfWithheld)) === null) return false;
    await invitations.add(invitation);
    if (await startSigner(invitations, options, context)) return true;
    throw new Error(`see ${invitations.logFile}`);
  } catch (error) {
    context.terminal.say(
      `Warning: the root key cannot wait for the agent: ${(error as Error).message}`,
    );
    await invitations.remove(invitation).catch(() => undefined);
    return false;
  }
}

/** Waits while the region's invitation is open. Throws `conflict` if a step is left then. */
export async function awaitRegion(
  region: string,
  options: ApiOptions,
  context: Context,
): Promise<void> {
  const { terminal, settings } = context;
  const invitations = openInvitations(options, settings);
  const api = await connectApi(options, settings);
  const listAgents = async () => (await api.agents()).filter((one) => one.region === region);
  const deadline = performance.now() + MAX_JOIN_TOKEN_SECONDS * 1_000;
  while (performance.now() < deadline) {
    const [isOpen, agents] = [await invitations.isServed(region), await listAgents()];
    const [first] = agents;
    const alive = agents.find(({ state }) => state === 'alive');
    if (alive !== undefined && isSettled((await openChain(options, settings)).ring, alive)) {
      await reportWitnesses(options, context);
      terminal.say(`${alive.agent} is alive, and its votes count in evidence.`);
      return;
    }
    if (!isOpen && first === undefined) break;
    if (!isOpen && first !== undefined && (alive !== undefined || first.unvouched === true)) {
      throw new TrustMonitorError('conflict', `the root has not vouched for ${first.agent}`, {
        hint: `check that you know all of \`trustmonitor agents\`, and run \`trustmonitor keys vouch\`; ${invitations.logFile} may say why`,
      });
    }
    const what = first === undefined ? `an agent to join ${region}` : `${first.agent} to start`;
    terminal.progress(`Waiting for ${what}. You can leave with Ctrl-C.`);
    await pause(POLL_MS);
  }
  throw new TrustMonitorError('conflict', `no agent of ${region} is online`, {
    hint: `start it, or invite one with \`trustmonitor agents add --region ${region}\` and then run \`trustmonitor keys vouch\``,
  });
}

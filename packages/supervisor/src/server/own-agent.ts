/** Runs the agent of a server that was installed without regions. */
import { startAgents } from '../stack/agents.ts';
import type { ApiAddress } from '../stack/chores/api.ts';
import type { Chores } from '../stack/chores/open.ts';
import type { Member } from '../stack/members.ts';
import { hasOwnAgent, OWN_AGENT } from '../stack/own-agent.ts';
import type { Runtime } from '../stack/runtime.ts';

/** Empty if the server has none. */
export async function findOwnAgent(chores: Chores, { paths }: Runtime): Promise<Member[]> {
  return hasOwnAgent(paths) ? [await chores.ensureMember(OWN_AGENT, paths)] : [];
}

/** Resolves once it is heard, or after a time limit. */
export async function startOwnAgent(
  members: readonly Member[],
  network: { readonly natsUrl: string; readonly logVkey: string },
  api: ApiAddress,
  chores: Chores,
  runtime: Runtime,
): Promise<void> {
  if (members.length === 0) return;
  // The broker would refuse a revoked one, which would end the server's start.
  const agents = await chores.listAgents(api).catch(() => null);
  if (agents?.includes(OWN_AGENT.agent) === false) return;
  await startAgents(members, { ...network, apiUrl: api.apiUrl, isApart: true }, chores, runtime);
  // The admin token in the data folder may have been revoked, which must not stop the server.
  if (agents !== null) await chores.waitForAgents(api, [OWN_AGENT.agent]);
}

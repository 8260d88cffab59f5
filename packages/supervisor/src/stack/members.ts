/** The agents that run beside the coordinator: the machine's own, or the three of the demo. */
import { ensureIdentity, type AgentIdentity } from '@trustmonitor/agent';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DEMO_AGENTS } from './demo-agents.ts';
import { peekRing } from './key-ring-file.ts';
import { OWN_AGENT } from './own-agent.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

export interface Member {
  readonly agent: string;
  readonly region: string;
  readonly group: string;
  readonly dataDirectory: string;
  readonly identity: AgentIdentity;
}

/**
 * `wanted` counts for a new network. Any other keeps the agents of its first key ring, until its demo is asked to end.
 * The demo's agents then stay beside the machine's own until they are retired.
 */
export async function ensureMembers(
  paths: StackPaths,
  wanted: 'own' | 'demo' = 'demo',
): Promise<Member[]> {
  if (existsSync(paths.demoEndFile)) {
    const left = DEMO_AGENTS.filter(({ agent }) => existsSync(join(paths.agentsFolder, agent)));
    return Promise.all([OWN_AGENT, ...left].map((one) => ensureMember(one, paths)));
  }
  const first = await peekRing(paths, 'first');
  const isOwn =
    first === null ? wanted === 'own' : first.keys.some(({ agent }) => agent === OWN_AGENT.agent);
  return Promise.all((isOwn ? [OWN_AGENT] : DEMO_AGENTS).map((one) => ensureMember(one, paths)));
}

/** An agent's keys are created by the agent package, in that agent's folder. */
export async function ensureMember(
  place: Pick<Member, 'agent' | 'region' | 'group'>,
  paths: StackPaths,
): Promise<Member> {
  const dataDirectory = join(paths.agentsFolder, place.agent);
  return { ...place, dataDirectory, identity: await ensureIdentity(dataDirectory) };
}

/** The agents of a local stack: three regions on one machine, in separate voting groups. */
import { ensureIdentity, type AgentIdentity } from '@trustmonitor/agent';
import { join } from 'node:path';
import type { StackPaths } from './paths.ts';

/** The groups are nominal: they make the quorum behave as it would across providers. */
const LOCAL_AGENTS = [
  { agent: 'eu-west-1', region: 'eu-west', group: 'local-eu' },
  { agent: 'us-east-1', region: 'us-east', group: 'local-us' },
  { agent: 'ap-south-1', region: 'ap-south', group: 'local-ap' },
];

export interface Member {
  readonly agent: string;
  readonly region: string;
  readonly group: string;
  readonly dataDirectory: string;
  readonly identity: AgentIdentity;
}

/** Each agent's keys are created by the agent package, in that agent's folder. */
export function ensureMembers(paths: StackPaths): Promise<Member[]> {
  return Promise.all(
    LOCAL_AGENTS.map(async (local) => {
      const dataDirectory = join(paths.agentsFolder, local.agent);
      return { ...local, dataDirectory, identity: await ensureIdentity(dataDirectory) };
    }),
  );
}

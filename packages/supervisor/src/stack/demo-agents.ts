/** The three agents of the demo. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { OWN_AGENT } from './own-agent.ts';

/** The groups are nominal: they make the quorum behave as it would across providers. */
export const DEMO_AGENTS = [
  { agent: 'eu-west-1', region: 'eu-west', group: 'local-eu' },
  { agent: 'us-east-1', region: 'us-east', group: 'local-us' },
  { agent: 'ap-south-1', region: 'ap-south', group: 'local-ap' },
];

export const isDemoAgent = ({ agent }: { readonly agent: string }): boolean =>
  agent !== OWN_AGENT.agent;

/** Whether the data folder has the demo's agents. */
export const hasDemoAgents = ({ agentsFolder }: StackPaths): boolean =>
  DEMO_AGENTS.some(({ agent }) => existsSync(join(agentsFolder, agent)));

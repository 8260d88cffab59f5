/** The one agent of an installation that starts with a single machine. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_REGION } from '@trustmonitor/protocol';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

export const OWN_AGENT = { agent: 'local-1', region: OWN_REGION, group: 'local' } as const;

export const hasOwnAgent = ({ agentsFolder }: StackPaths): boolean =>
  existsSync(join(agentsFolder, OWN_AGENT.agent));

/** `command` is how this user runs `trustmonitor`. */
export const secondOpinionLine = (command: string): string =>
  `Get a second opinion before it pages you: ${command} globalping on (docs/second-opinion.md)`;

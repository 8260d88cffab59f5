/** The one agent of an installation that starts with a single machine. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_REGION } from '@trustmonitor/protocol';
import type { StackPaths } from '../../platform/data-folder/paths.ts';

export const OWN_AGENT = { agent: 'local-1', region: OWN_REGION, group: 'local' } as const;

/** This machine and its private networks (RFC 1918). Not the ranges where clouds serve credentials. */
export const OWN_TARGETS = '127.0.0.0/8,::1/128,10.0.0.0/8,172.16.0.0/12,192.168.0.0/16';

export const hasOwnAgent = ({ agentsFolder }: StackPaths): boolean =>
  existsSync(join(agentsFolder, OWN_AGENT.agent));

/** `command` is how this user runs `trustmonitor`. */
export const secondOpinionLine = (command: string): string =>
  `Get a second opinion before it pages you: ${command} globalping on (docs/second-opinion.md)`;

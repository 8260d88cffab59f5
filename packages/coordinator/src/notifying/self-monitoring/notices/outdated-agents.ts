/** Names the agents that get no jobs, because they are older than the previous release. */
import { isPush, PREVIOUS_RELEASE } from '@trustmonitor/protocol';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { listSome } from '../../../platform/runtime/text.ts';
import type { Notice } from './notices.ts';

export type KnownAgents = Pick<AgentRoster, 'listOutdated' | 'takesJobs'>;

/** One notice for all. It has no topic of its own, because a coordinator of 0.11.0 must be able to end it. */
export function findOutdatedAgents(
  roster: KnownAgents,
  { voters }: Pick<KeyRings, 'voters'>,
): Notice[] {
  const outdated = roster.listOutdated();
  if (outdated.length === 0) return [];
  const blinds = !voters.some((one) => !isPush(one) && roster.takesJobs(one.agent));
  const detail =
    `Agents older than ${PREVIOUS_RELEASE} get no checks${blinds ? ', so outages go unnoticed' : ''}: ` +
    `${listSome(outdated)}. Run \`trustmonitor agents upgrade\``;
  return [{ topic: 'selfcheck.failing', subject: 'outdated agents', detail, blinds }];
}

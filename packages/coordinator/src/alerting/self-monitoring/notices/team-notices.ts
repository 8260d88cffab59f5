/** Notices about a team's private region, or about its agents, go only to that team. */
import type { Voter } from '@trustmonitor/evidence';
import { grouped } from '../../../platform/runtime/grouped.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { enqueue } from '../../delivery/enqueue.ts';
import { failingMessages, type NoticeMessage } from '../../messages/kinds/notice.ts';
import { readTeamChannels } from '../../on-call/notice-channels.ts';
import { isSame, type Evaluation, type Notice } from './notices.ts';

interface Setting {
  readonly voters: readonly Voter[];
  readonly nowMs: number;
  readonly apiUrl: string;
}

/** Queues them. In `rest` they are no longer to notify, and have the channels that get their recovery. */
export async function notifyTeams(
  tx: Queryable,
  evaluation: Evaluation,
  { voters, nowMs, apiUrl }: Setting,
): Promise<{ rest: Evaluation; queued: NoticeMessage[] }> {
  const teams = await selectRegionTeams(tx);
  const byTeam = grouped(evaluation.notify, (one) => teams.get(findRegion(one, voters)) ?? '');
  const queued: NoticeMessage[] = [];
  let { failing } = evaluation;
  for (const [team, notices] of byTeam) {
    if (team === '') continue;
    const channels = await readTeamChannels(tx, team);
    const messages = failingMessages(notices, nowMs, apiUrl);
    for (const message of messages) await enqueue(tx, channels, message);
    queued.push(...messages);
    failing = failing.map((one) =>
      notices.some((it) => isSame(it, one)) ? { ...one, channels } : one,
    );
  }
  return { rest: { ...evaluation, failing, notify: byTeam.get('') ?? [] }, queued };
}

/** Empty if it is not about one region. */
function findRegion({ topic, subject, isShared }: Notice, voters: readonly Voter[]): string {
  if (topic.startsWith('region.')) return subject;
  if (isShared === true) return '';
  const [machine] = subject.split(', ');
  return voters.find(({ agent }) => machine === `agent ${agent}`)?.region ?? '';
}

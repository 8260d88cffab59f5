/** Waits for the first verdict, which shows that the whole stack works. */
import { formatDuration, MonitorResource, Verdict } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { agreement } from '@trustmonitor/cli-base/output/words';
import { until, type Limits } from '@trustmonitor/cli-base/until';

/** Describes the first verdict, or when it is due. */
export async function firstVerdict(api: ApiClient, limits: Limits): Promise<string> {
  const monitors = (await api.monitors()).filter(({ enabled }) => enabled);
  if (monitors.length === 0) return 'no monitor is watched';
  if (monitors.every(({ pingUrl, verdict }) => pingUrl !== null && verdict === null)) {
    return 'none yet; the heartbeats wait for their first ping';
  }
  const query = { state: [...Verdict.enum], limit: 1 };
  const decided = await until(
    async () =>
      (await api.list('/v1/monitors', MonitorResource, query)).find(
        ({ verdict }) => verdict !== null,
      ) ?? null,
    limits,
  );
  if (decided === null) return `none yet; the next round is due within ${nextRound(monitors)}`;
  return describe(decided, api);
}

async function describe({ id, verdict }: MonitorResource, api: ApiClient): Promise<string> {
  const [round] = await api.rounds(id, { limit: 1 });
  if (round === undefined) return `${id} is ${verdict ?? 'waiting'}`;
  const votes = round.votes.map(({ vote }) => vote);
  return `${id} is ${round.verdict}: ${agreement(votes, round.members.length)}`;
}

function nextRound(monitors: readonly MonitorResource[]): string {
  return formatDuration(Math.min(...monitors.map(({ intervalMs }) => intervalMs)));
}

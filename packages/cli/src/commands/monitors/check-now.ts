/** `trustmonitor monitors check` */
import { setTimeout as sleep } from 'node:timers/promises';
import { route } from '@trustmonitor/client';
import {
  MonitorResource,
  RequestedCheck,
  requestedCheckLimitMs,
  TrustMonitorError,
  type RoundResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { verdictCell } from '@trustmonitor/cli-base/output/words';

const POLL_MS = 1_000;
/** Confirming rounds can follow the requested one between two polls. */
const ROUNDS = 10;

export function checkNowCommand(context: Context): Command {
  return withApiData(new Command('check'))
    .description('check a monitor now, such as after a fix')
    .argument('<monitor>', 'its id or name')
    .addHelpText(
      'after',
      '\nThe check counts like any other. It exits with 1 unless the monitor works.',
    )
    .action(async (id: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const { terminal, settings } = context;
      const round = await runRound(await connectApi(options, settings), id);
      if (round.verdict !== 'up' && round.verdict !== 'degraded') context.exitCode = EXIT.failed;
      if (options.json === true) terminal.json(round);
      else {
        const votes = round.votes.map(({ region, vote }) => ({ name: region, text: vote }));
        const reason = round.culprit === undefined ? [] : [{ name: 'Reason', text: round.culprit }];
        terminal.facts([
          { name: 'This check', ...verdictCell(round.verdict) },
          ...reason,
          ...votes,
        ]);
      }
    });
}

async function runRound(api: ApiClient, id: string): Promise<RoundResource> {
  const { check } = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
  const { requestedAt } = await api.post(route('/v1/monitors/{id}/check', { id }), RequestedCheck);
  const limit = AbortSignal.timeout(requestedCheckLimitMs(check.timeoutMs));
  while (!limit.aborted) {
    const rounds = await api.rounds(id, { limit: ROUNDS });
    const round = rounds.findLast(({ openedAt }) => openedAt >= requestedAt);
    if (round !== undefined) return round;
    await sleep(POLL_MS);
  }
  throw new TrustMonitorError('check.overdue', `the check of ${id} has no result yet`, {
    hint: 'its regions may be offline: `trustmonitor status` lists them',
  });
}

/** `trustmonitor rounds MONITOR` */
import { route } from '@trustmonitor/client';
import {
  MonitorResource,
  PastCheck,
  formatTimestamp,
  uuid7Time,
  type RoundResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { withPeriod } from '../../platform/input/period.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import type { Cell, Column } from '@trustmonitor/cli-base/output/table';
import { agreement, instant, milliseconds, verdictCell } from '@trustmonitor/cli-base/output/words';
import { USUAL_LIMIT, asksForChecks, printChecks, type CheckOptions } from './past-checks.ts';

type Options = ApiDataOptions & CheckOptions;

export function command(context: Context): Command {
  return withPeriod(withApiData(new Command('rounds')))
    .argument('<monitor>', 'id or name of the monitor')
    .option('--phases', 'list each check with its address and phases, as a period or a filter does')
    .option('--failed', 'only failed checks')
    .option('--slow', 'only checks that are slow, or slower than usual')
    .option(
      '-n, --limit <count>',
      `how many (default: ${USUAL_LIMIT}; all with --from or --csv)`,
      positiveInteger,
    )
    .action(async (monitor: string, options: Options) => {
      const api = await connectApi(options, context.settings);
      const { terminal } = context;
      if (asksForChecks(options)) {
        await printChecks(api, monitor, options, terminal);
        return;
      }
      const rounds = await api.rounds(monitor, { limit: options.limit ?? USUAL_LIMIT });
      if (options.json === true) terminal.json(rounds);
      else if (rounds.length > 0) printRounds(rounds, await readChecks(api, rounds), context);
      else terminal.say(`No round of ${monitor} has closed yet.`);
      if (options.json === true) return;
      await mentionSharedMachines(api, terminal, regionsOf(rounds));
      const [last] = rounds;
      // Unsigned votes are in no round, and may be why its verdict differs from its votes.
      if (last === undefined || last.votes.every(({ vote }) => vote === last.verdict)) return;
      const path = route('/v1/monitors/{id}', { id: monitor });
      const shown = await api.get(path, MonitorResource).catch(() => null);
      if (shown?.secondOpinion) terminal.say(`Second opinion: ${shown.secondOpinion.summary}.`);
    });
}

const regionsOf = (rounds: readonly RoundResource[]): string[] => [
  ...new Set(rounds.flatMap(({ members }) => members.map(({ region }) => region))),
];

/** The checks of these rounds, which have the response times. */
async function readChecks(api: ApiClient, rounds: readonly RoundResource[]): Promise<PastCheck[]> {
  const oldest = rounds.at(-1);
  if (oldest === undefined) return [];
  // A check is dated by its round's id.
  const from = formatTimestamp(uuid7Time(oldest.id));
  const path = route('/v1/monitors/{id}/results', { id: oldest.monitor, from });
  return api.list(path, PastCheck, { limit: Infinity });
}

function printRounds(
  rounds: readonly RoundResource[],
  checks: readonly PastCheck[],
  { terminal }: Context,
): void {
  const times = new Map(
    checks.map(({ round, agent, latencyUs }) => [`${round} ${agent}`, latencyUs]),
  );
  const regions = regionsOf(rounds);
  terminal.table(rounds, [
    { title: 'CLOSED', cell: ({ closedAt }) => instant(closedAt) },
    { title: 'VERDICT', cell: ({ verdict }) => verdictCell(verdict) },
    ...regions.toSorted().map((region): Column<RoundResource> => ({
      title: region.toUpperCase(),
      cell: (round) => voteCell(round, region, times),
    })),
    {
      title: 'AGREEMENT',
      cell: ({ votes, members, culprit }) =>
        culprit ??
        agreement(
          votes.map(({ vote }) => vote),
          members.length,
        ),
    },
  ]);
}

/** Distinguishes a region that was not asked, or did not respond, from one that abstained. */
function voteCell(
  { id, votes, members }: RoundResource,
  region: string,
  times: ReadonlyMap<string, number | null>,
): Cell {
  const cast = votes.find((vote) => vote.region === region);
  if (cast === undefined) {
    const isMember = members.some((member) => member.region === region);
    return { text: isMember ? '·' : '', colour: 'dim' };
  }
  if (cast.vote === 'abstain') return { text: 'abstain', colour: 'dim' };
  const us = times.get(`${id} ${cast.agent}`) ?? null;
  const time = us === null ? '' : ` ${milliseconds(us)}`;
  if (cast.vote === 'down') return { text: `down${time}`, colour: 'red' };
  return cast.slow
    ? { text: `slow${time}`, colour: 'yellow' }
    : { text: `up${time}`, colour: 'green' };
}

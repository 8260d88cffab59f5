/** `trustmonitor monitors tune` */
import { route } from '@trustmonitor/client';
import { formatDuration, IMPORT_OWNER, Tuning } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { renderReplay } from '../../platform/output/replay.ts';

export function tuneCommand(context: Context): Command {
  return withApiData(new Command('tune'))
    .description('suggest the least change that would have spared pages')
    .argument('<monitor>', 'its id or name')
    .option('--after <duration>', 'try this `confirm.after` instead, such as 90s')
    .addHelpText('after', '\nIt replays the last 14 days, and changes nothing.')
    .action(async (id: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions & { readonly after?: string }>();
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const path = route('/v1/monitors/{id}/tuning', { id });
      const timezone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
      const tuning = await api.get(path, Tuning, { after: options.after, timezone });
      if (options.json === true) terminal.json(tuning);
      else {
        const own = { id, command: settings.commandName, tuning };
        terminal.print([...describeChange(own), ...describeWindow(own)].join('\n\n'));
      }
    });
}

interface Suggestion {
  readonly id: string;
  readonly command: string;
  readonly tuning: Tuning;
}

const isFiled = ({ owner }: Tuning): boolean => owner !== null && owner !== IMPORT_OWNER;

function describeChange({ id, command, tuning }: Suggestion): string[] {
  const { presentMs, afterMs, replay, owner, yaml } = tuning;
  if (afterMs === null || yaml === null) {
    if (replay.pages === null) return [renderReplay(replay)];
    const why =
      replay.pages.before === 0
        ? `${id} has paged nobody`
        : 'no longer wait is sure to spare a page';
    return [
      [`Nothing to suggest: ${why}.`, ...replay.leftOut].map((line) => printable(line)).join('\n'),
    ];
  }
  const after = formatDuration(afterMs);
  return [
    `Page when ${id} has failed for ${after} (now ${formatDuration(presentMs)}).\n${renderReplay(replay)}`,
    isFiled(tuning)
      ? `It comes from a file of the owner ${owner}. Write there, in the monitor:\n${indent(yaml)}`
      : `To apply it: ${command} monitors edit ${id} confirm.after=${after}`,
  ];
}

function describeWindow({ id, command, tuning }: Suggestion): string[] {
  if (tuning.maintenance === null) return [];
  const { summary, window, yaml } = tuning.maintenance;
  const { cron, duration, timezone, reason } = window;
  const flags = `--monitor ${id} --cron '${cron}' --for ${duration} --timezone ${timezone} --reason '${reason}'`;
  const how = isFiled(tuning) ? indent(yaml) : `  ${command} maintenance add ${flags}`;
  return [
    `${printable(summary)} A maintenance window would cover them, and delay no other page:\n${how}`,
  ];
}

const indent = (text: string): string =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => `  ${printable(line)}`)
    .join('\n');

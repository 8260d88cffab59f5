/** `trustmonitor maintenance`, with `run`, `extend` and `end` */
import { route } from '@trustmonitor/client';
import {
  completeMaintenance,
  formatTimestamp,
  parseInstant,
  MaintenanceResource,
  warnOfCountedTime,
  MaintenanceInput,
  type MaintenanceExtension,
  MAINTENANCE_KIND,
  inputParserOf,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { sayDependents } from './dependents.ts';
import { runCommand } from './maintenance-run.ts';
import {
  drawWindowId,
  missing,
  noMonitors,
  readCovered,
  readLength,
  requireMatch,
  withCovered,
  type CoveredOptions,
} from './maintenance-window.ts';
import { isConfirmed } from '../../platform/input/confirm.ts';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, Fields, View } from '../../platform/verbs/view.ts';
import { connectToChange } from '../../platform/ask-first.ts';

const NOTE = `It is announced in the log, signed, before it begins. It is excluded from uptime
figures, except for time before it was announced, or with --counted. Checks
continue, and incidents are recorded; only notifications are held until it ends.
Without an id, it gets one. Around a deploy script, use \`maintenance run\`.`;

export function command(context: Context): Command {
  const view: View<MaintenanceResource, Flags> = {
    kind: {
      ...MAINTENANCE_KIND,
      singular: 'maintenance window',
      validate: (written) => completeMaintenance(inputParserOf(MaintenanceInput).parse(written)),
    },
    summaries: {
      add: 'schedule maintenance',
      delete: 'delete a window: end it, and cancel its future occurrences',
    },
    examples: {
      add: [
        '--monitor shop --for 30m --reason "hot fix"',
        'upgrade --group shop --from 2099-12-01T01:00:00Z --for 2h --reason "database upgrade"',
        'sundays --all --cron "0 3 * * 0" --for 1h --timezone Europe/Berlin --reason "weekly restart"',
      ],
      edit: ['upgrade --from 2099-12-02T01:00:00Z --for 3h'],
    },
    note: NOTE,
    withFlags,
    readFlags,
    complete,
    requireAddable: (fields, api) => requireMatch(api, fields as MaintenanceInput),
    none: 'No maintenance is planned.',
    columns: COLUMNS,
    printAdded,
  };
  return resourceCommand(view, context)
    .addCommand(runCommand(context))
    .addCommand(extendCommand(context))
    .addCommand(endCommand(context));
}

interface Flags extends CoveredOptions {
  readonly from?: string;
  readonly until?: string;
  readonly for?: string;
  readonly cron?: string;
  readonly endTime?: string;
  readonly timezone?: string;
  readonly reason?: string;
  readonly counted?: boolean;
}

function withFlags(verb: Command): Command {
  return withCovered(verb)
    .option('--from <time>', 'when it begins, RFC 3339 (now)')
    .option('--until <time>', 'when it ends, RFC 3339')
    .addOption(new Option('--for <duration>', 'duration: 30m, 2h').conflicts('until'))
    .addOption(new Option('--cron <expression>', 'recurring schedule').conflicts(['from', 'until']))
    .addOption(
      new Option(
        '--end-time <time>',
        'with --cron: the time of day at which it ends, such as 08:00',
      ).conflicts(['for', 'from', 'until']),
    )
    .option('--timezone <name>', 'time zone of the cron expression (UTC)')
    .option('--reason <text>', 'public description')
    .option('--counted', 'its time counts in uptime figures');
}

function readFlags(flags: Flags): Fields {
  const { from, until, for: duration, cron, endTime, timezone, reason, counted } = flags;
  const selector = readCovered(flags);
  const uptime = counted === true ? 'counted' : undefined;
  // A new start or end replaces the other ways to say it.
  const start = (from ?? cron) === undefined ? {} : { from: from ?? null, cron: cron ?? null };
  const end =
    (until ?? duration ?? endTime) === undefined
      ? {}
      : { until: until ?? null, duration: duration ?? null, endTime: endTime ?? null };
  return { selector, ...start, ...end, timezone, reason, uptime };
}

/** Throws `config.invalid` if the monitors, the reason or the duration are missing. */
function complete(given: Fields): Fields {
  const fields = { id: drawWindowId(Date.now()), ...given };
  const { duration, timezone = 'UTC', ...rest } = fields as Partial<MaintenanceInput>;
  const { selector, reason, cron, endTime, until, from = formatTimestamp(Date.now()) } = rest;
  if (selector === undefined) throw noMonitors();
  if (reason === undefined) throw missing('--reason', 'what the work is');
  if (cron !== undefined) {
    if ((endTime ?? duration) === undefined) throw missing('--for', 'how long each occurrence is');
    return { ...fields, timezone };
  }
  if (endTime !== undefined) throw missing('--cron', 'when it recurs');
  if (duration === undefined) {
    if (until === undefined) throw missing('--until', 'when it ends, or --for how long it is');
    return { ...rest, from };
  }
  if (until !== undefined) throw missing('--for', 'how long it is, in place of its until');
  const untilMs = (parseInstant(from) ?? NaN) + readLength(duration);
  if (Number.isNaN(untilMs))
    throw missing('--from', 'a time with its zone, such as 2027-12-01T01:00:00Z');
  return { ...rest, from, until: formatTimestamp(untilMs) };
}

async function printAdded(
  planned: MaintenanceResource,
  { api, options, terminal }: Call,
): Promise<void> {
  if (options.json === true) terminal.json(planned);
  else terminal.table([planned], COLUMNS);
  if (planned.endsAt !== undefined && options.json !== true)
    terminal.say(`${planned.id} ends at ${instant(planned.endsAt)}.`);
  await sayDependents(api, planned.selector, terminal);
  if (planned.occurrences.some(({ monitors }) => monitors === 0)) {
    terminal.say(
      `Warning: ${planned.id} matches no monitor. Check --monitor, --group and --label.`,
    );
  }
}

function extendCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('extend'))
    .description('give running maintenance a later end')
    .argument('<maintenance>', 'the window')
    .option('--by <duration>', 'the time to add: 30m, 2h')
    .addOption(new Option('--until <time>', 'the new end, RFC 3339').conflicts('by'))
    .option('--dry-run', 'say what it would do, and change nothing')
    .action(
      async (
        id: string,
        options: ApiDataOptions & MaintenanceExtension & { readonly dryRun?: boolean },
      ) => {
        const { by, until, dryRun = false } = options;
        if ((by ?? until) === undefined)
          throw missing('--by', 'how much time to add, such as 30m; or use --until');
        const api = await connectApi(options, settings);
        const extend = (isPreview: boolean) =>
          api.post(
            route('/v1/maintenance/{id}/extend', { id, dryRun: isPreview }),
            MaintenanceResource,
            { by, until },
          );
        const preview = await extend(true);
        if (preview.countsAsDowntime !== undefined) {
          terminal.say(warnOfCountedTime(preview.countsAsDowntime));
          if (!dryRun && !(await isConfirmed(terminal, 'Extend it?'))) {
            terminal.say('Nothing was changed.');
            return;
          }
        }
        const window = dryRun ? preview : await extend(false);
        if (options.json === true) terminal.json(window);
        else
          terminal.say(
            `${id} ${dryRun ? 'would end' : 'ends'} at ${instant(window.endsAt ?? null)}.`,
          );
      },
    );
}

function endCommand(context: Context): Command {
  return withApiData(new Command('end'))
    .description('end running maintenance now')
    .argument('<maintenance>', 'the window')
    .action(async (id: string, options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const api = await connectToChange(options, { settings, terminal });
      const window = await api.post(route('/v1/maintenance/{id}/end', { id }), MaintenanceResource);
      if (options.json === true) terminal.json(window);
      else
        terminal.say(
          `${id} has ended; alerts of its monitors are sent again, unless another window or a silence holds them.`,
        );
    });
}

const COLOURS = { running: 'yellow', planned: 'green', over: 'dim' } as const;

const COLUMNS: Column<MaintenanceResource>[] = [
  { title: 'WINDOW', cell: ({ id }) => id },
  { title: 'STATE', cell: ({ state }) => ({ text: state, colour: COLOURS[state] }) },
  { title: 'NEXT', cell: ({ nextAt }) => instant(nextAt) },
  {
    title: 'ANNOUNCED',
    cell: ({ occurrences }) =>
      instant(
        occurrences
          .map((one) => one.announcedAt)
          .toSorted()
          .at(-1) ?? null,
      ),
  },
  { title: 'UPTIME', cell: ({ uptime }) => uptime },
  { title: 'REASON', cell: ({ reason }) => reason },
];

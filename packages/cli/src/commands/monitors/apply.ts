/** `trustmonitor plan PATH...` and `trustmonitor apply PATH...` */
import { DEFAULT_OWNER, TrustMonitorError, type PlanInput } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  ownerName,
  pathsArgument,
  withApiData,
  withEnvFile,
  type ApiDataOptions,
  type EnvFileOption,
} from '../../platform/input/options.ts';
import {
  type LoadedMonitors,
  summarise,
  withMovedOwners,
} from '@trustmonitor/import/monitors-file';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { instant } from '@trustmonitor/cli-base/output/words';
import { listHints } from '../../platform/monitors-file/hints.ts';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { renderMarkdown } from '../../platform/monitors-file/plan-markdown.ts';
import { hasChanges, reportPlan } from '../../platform/monitors-file/plan-report.ts';
import { renderText } from '../../platform/monitors-file/print-plan.ts';
import { loadOrReport, sendOrReport } from '@trustmonitor/cli-base/monitors-file/send';

const PLAN_HELP = `
Examples:
  trustmonitor plan monitors.yaml
  trustmonitor plan monitors/ --prune              # also what pruning would delete
  trustmonitor plan monitors/ --env-file prod.env --format markdown > comment.md
  trustmonitor plan monitors.yaml --json | jq '.changes[] | select(.fields)'

Nothing is written. A token with the scope read is enough, and secrets need not be set: they are
then listed as not compared, and do not count as changes. Other errors are the same as for \`apply\`.
`;

const APPLY_HELP = `
Examples:
  trustmonitor apply monitors.yaml
  trustmonitor apply - < monitors.yaml             # paths in it start at the current folder
  trustmonitor apply monitors/ --prune             # delete monitors that were removed
  trustmonitor apply monitors.yaml --owner acme/shop
  trustmonitor apply monitors.yaml --take-over     # take them over from another owner

Everything but the routing records the owner that applied it: "owner: NAME" in the file, or --owner.
Pruning deletes only what belongs to this owner. What was created through the API, or applied by
others, is left alone.
`;

interface PlanOptions extends ApiDataOptions, EnvFileOption {
  readonly owner?: string;
  readonly prune?: boolean;
  readonly pruneChannels?: boolean;
  readonly takeOver?: boolean;
  readonly exitCode?: boolean;
  readonly format?: 'text' | 'markdown';
}

type Method = 'plan' | 'apply';

/** `plan` and `apply` differ only in the request and the summary. */
export function command(context: Context, name: string): Command {
  const method = name === 'apply' ? 'apply' : 'plan';
  const base = withEnvFile(withApiData(new Command(method)))
    .argument(...pathsArgument)
    .option('--owner <name>', 'owner of the monitors (`owner` in the file)', ownerName)
    .option('--prune', 'delete what this owner applied and the file omits, except channels')
    .option('--prune-channels', "delete this owner's channels that the file omits")
    .option('--take-over', 'also write what another owner has applied');
  return (method === 'plan' ? withReview(base) : base)
    .addHelpText('after', method === 'apply' ? APPLY_HELP : PLAN_HELP)
    .action(async (paths: string[], options: PlanOptions) => {
      if (options.exitCode === true) context.failedExitCode = EXIT.usage;
      await run(method, paths, options, context);
    });
}

const withReview = (base: Command): Command =>
  base
    .option('--exit-code', 'exit with 1 if there are changes, and with 2 or more on an error')
    .addOption(
      new Option('--format <format>', 'markdown suits a comment on a pull request')
        .choices(['text', 'markdown'])
        .conflicts('json'),
    );

async function run(method: Method, paths: string[], options: PlanOptions, context: Context) {
  const { terminal, settings } = context;
  const { envFile } = options;
  const loaded = await loadOrReport(paths, context, { envFile, allowUnset: method === 'plan' });
  const plan = planOf(loaded, options);
  const api = await connectToChange(options, context);
  const result = await sendOrReport(api, method, plan, loaded, context);
  const shown = withMovedOwners(result, plan);
  const report = reportPlan(shown);
  const summary = summarise(shown, method === 'apply');
  if (options.json === true) {
    terminal.json(result);
    for (const { kind, summary: what, remedy } of result.gaps ?? []) {
      if (kind === 'rename') terminal.say(printable(`Warning: ${what}. ${remedy}`));
    }
  } else if (options.format === 'markdown') terminal.print(renderMarkdown(report, summary));
  else {
    const text = renderText(report, terminal.paint);
    if (text !== '') terminal.print(text);
    const last =
      method === 'apply' ? `Applied: ${summary}.` : `Plan: ${summary}. Nothing was changed.`;
    terminal.say(text === '' ? last : `\n${last}`);
  }
  for (const hint of listHints(loaded.body)) terminal.say(hint);
  if (loaded.unsetSecrets.length > 0)
    terminal.say(`To apply it, set (or NAME_FILE): ${loaded.unsetSecrets.join(', ')}.`);
  for (const { window, until, reason } of result.inMaintenance ?? []) {
    terminal.say(
      printable(`Maintenance ${window} holds alerts until ${instant(until)}: ${reason}`),
    );
    terminal.say(`  To end it now: ${settings.commandName} maintenance end ${window}`);
  }
  if (options.exitCode === true && hasChanges(report)) context.exitCode = EXIT.failed;
}

/** The request body. Throws `config.invalid` for `--prune` without an owner. */
function planOf({ body }: LoadedMonitors, options: PlanOptions): PlanInput {
  const owner = options.owner ?? body.owner;
  if ((options.prune === true || options.pruneChannels === true) && owner === undefined) {
    const flag = options.prune === true ? '--prune' : '--prune-channels';
    throw new TrustMonitorError('config.invalid', `${flag} requires an owner`, {
      where: flag,
      hint:
        'write "owner: NAME" in the file, or give --owner; what was applied without a name ' +
        `has --owner ${DEFAULT_OWNER}`,
    });
  }
  return {
    ...body,
    ...(owner === undefined ? {} : { owner }),
    ...(options.prune === true ? { prune: true } : {}),
    ...(options.pruneChannels === true ? { pruneChannels: true } : {}),
    ...(options.takeOver === true ? { takeOver: true } : {}),
  };
}

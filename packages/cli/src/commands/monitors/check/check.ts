/** `trustmonitor check URL` */
import {
  CHECK_KINDS,
  MONITOR_FIELDS,
  TrustMonitorError,
  isTrustMonitorError,
  type CheckEvent,
  type CheckInput,
  type Verdict,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import { collect, withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { DEMO_LIMIT, isDemo } from '../../../platform/output/demo-limit.ts';
import { mentionSharedMachines } from '../../../platform/output/shared-machines.ts';
import { CheckPrinter } from './print.ts';
import {
  checksFrom,
  regionFiltersFrom,
  requireRegions,
  targetFrom,
  type ListedCheck,
  type RegionFilter,
} from './target.ts';

interface Options extends ApiDataOptions {
  readonly file?: string;
  readonly local?: boolean;
  readonly from: readonly string[];
  readonly assert: readonly string[];
  readonly timing?: boolean;
  readonly timeout?: string;
  readonly quorum?: string;
}

/** A pipeline must not continue if regions disagree or too few responded. */
const EXIT_OF_VERDICT: Readonly<Record<Verdict, ExitCode>> = {
  up: EXIT.ok,
  degraded: EXIT.ok,
  down: EXIT.failed,
  partial: EXIT.indeterminate,
  unknown: EXIT.indeterminate,
};

const HELP = `
Examples:
  trustmonitor check https://shop.example/ --local            from this machine, without a server
  trustmonitor check --file monitors.yaml --local             all monitors of a file
  trustmonitor check https://shop.example/                    from every region
  trustmonitor check https://shop.example/ --from eu,us --timing
  trustmonitor check https://shop.example/health --timeout 5s \\
      --assert 'status == 200' --assert 'json($.ok) == true' && ./deploy.sh
  trustmonitor check tcp://db.example:5432 --quorum all
  trustmonitor check --file monitors.yaml checkout            one monitor of a file, as it is written

Targets: ${CHECK_KINDS.flatMap(({ schemes }) => schemes).join(', ')}; a bare name is https.
--from takes regions, patterns ('eu-*'), or the beginning of a name (eu means eu-*).
With --json each step is one line of JSON as it happens.

Exit codes: 0 up   1 down   6 the regions differ, or too few answered (see also \`help\`)
`;

export function command(context: Context): Command {
  return withApiData(new Command('check'))
    .argument('[url]', 'what to check; with --file the id or name of a monitor')
    .option('-f, --file <path>', 'check a monitor of a monitors file, without storing it')
    .option('--from <regions>', 'regions to check from, separated by commas', collect, [])
    .addOption(
      new Option('--local', 'check from this machine, without a server').conflicts([
        'from',
        'quorum',
        'url',
      ]),
    )
    .option('--timing', 'show how long each phase took')
    .option(
      '--timeout <duration>',
      `how long each region may take (${MONITOR_FIELDS.timeout.default})`,
    )
    .option(
      '--assert <assertion>',
      'assertion to evaluate (docs/assertions.md); repeatable',
      collect,
      [],
    )
    .option('--quorum <rule>', 'how many must agree: majority, all, any, 2, 2/3, 60%')
    .addHelpText('after', HELP)
    .action(async (url: string | undefined, options: Options) => {
      const targets = await listTargets(url, options, context);
      const filters = regionFiltersFrom(options.from);
      const withOptions = (target: CheckInput): CheckInput => ({
        ...target,
        ...(filters.length === 0 ? {} : { regions: filters.flatMap(({ patterns }) => patterns) }),
        ...(options.timeout === undefined ? {} : { timeout: options.timeout }),
        ...(options.assert.length === 0 ? {} : { assertions: [...options.assert] }),
        ...(options.quorum === undefined ? {} : { quorum: options.quorum }),
      });
      const checker = await (options.local === true
        ? openLocal(context)
        : openRemote(options, context));
      for (const { body, heading } of targets) {
        if (heading !== undefined && options.json !== true) context.terminal.print(heading);
        const code = await follow(checker, withOptions(body), filters, options, context);
        if (code !== EXIT.ok && context.exitCode !== EXIT.failed) context.exitCode = code;
      }
    });
}

interface Checker {
  readonly check: (body: CheckInput) => AsyncIterable<CheckEvent>;
  readonly isDemo?: () => Promise<boolean>;
  readonly afterVerdict?: (regions: readonly string[]) => Promise<void>;
}

async function openLocal({ settings }: Context): Promise<Checker> {
  const { checkLocally } = await import('./local.ts');
  return { check: (body) => checkLocally(body, settings) };
}

async function openRemote(options: Options, { settings, terminal }: Context): Promise<Checker> {
  const api = await connectApi(options, settings).catch((cause: unknown) => {
    if (!isTrustMonitorError(cause, 'stack.not_running')) throw cause;
    const hint = `add --local to check from this machine alone; for regions, ${cause.hint ?? ''}`;
    throw new TrustMonitorError(cause.code, cause.message, { hint, cause });
  });
  return {
    check: (body) => api.check(body),
    isDemo: () => isDemo(api),
    afterVerdict: (regions) => mentionSharedMachines(api, terminal, regions),
  };
}

async function listTargets(
  url: string | undefined,
  { file, local = false }: Options,
  context: Context,
): Promise<ListedCheck[]> {
  if (file !== undefined) return checksFrom(file, { id: url, takesAll: local }, context);
  if (url !== undefined) return [{ body: targetFrom(url, (line) => context.terminal.say(line)) }];
  throw new TrustMonitorError('input.malformed', 'no target was given', {
    hint: 'write a URL, or --file with a monitors file',
  });
}

async function follow(
  checker: Checker,
  body: CheckInput,
  filters: readonly RegionFilter[],
  { json, timing }: Options,
  { terminal }: Context,
): Promise<ExitCode> {
  const values = Object.entries(body.values ?? {}).map(([name, written]) => {
    const { changes, ...rest } =
      typeof written === 'string' ? { from: written, changes: undefined } : written;
    return { name, ...rest, ...(changes === 'warn' && { changes }) };
  });
  const printer = new CheckPrinter(terminal.paint, timing === true, values);
  let shown: readonly string[] = [];
  for await (const event of checker.check(body)) {
    if (event.type === 'check.started') {
      requireRegions(filters, event.members);
      shown = event.members.map(({ region }) => region);
    }
    const isRefused = event.type === 'check.verdict' && printer.isForbidden;
    const remedy = isRefused && (await checker.isDemo?.()) === true ? DEMO_LIMIT : undefined;
    const line = json === true ? JSON.stringify(event) : printer.render(event, remedy);
    if (json !== true && event.type === 'check.started') terminal.say(line);
    else terminal.print(line);
    if (event.type !== 'check.verdict') continue;
    if (json !== true) await checker.afterVerdict?.(shown);
    return EXIT_OF_VERDICT[event.verdict];
  }
  throw new TrustMonitorError('api.unreachable', 'the check was interrupted before its verdict', {
    hint: 'the coordinator may have stopped: check `trustmonitor status`',
  });
}

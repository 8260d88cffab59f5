/** `trustmonitor evidence ID` */
import { isTrustMonitorError, describeUnvouched, VOUCH_ADVICE } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { refuseTerminal, writeOutput } from '../../platform/output/write-output.ts';
import { until } from '@trustmonitor/cli-base/until';
import { INCIDENT_ARGUMENT, resolveIncident } from '../../platform/input/incident-id.ts';

const FORMATS = ['json', 'pdf', 'cosign', 'sigstore', 'tlog-proof'] as const;

/** Every file is small now. The manual of 0.11.0 teaches this flag, so scripts may pass it. */
export const smallOption = (): Option => new Option('--small').hideHelp();

interface Options extends ApiOptions {
  readonly output?: string;
  readonly format: (typeof FORMATS)[number];
}

export function command(context: Context): Command {
  return withApi(new Command('evidence'))
    .argument('<id>', INCIDENT_ARGUMENT)
    .addOption(
      new Option(
        '--format <format>',
        'the evidence file, a PDF with it attached, or the newest record for other tools',
      )
        .choices(FORMATS)
        .default('json'),
    )
    .addOption(smallOption())
    .option('-o, --output <file>', 'write to a file ("-" is stdout, a terminal too)')
    .action(async (id: string, options: Options) => {
      refuseTerminal(options.output, `${context.settings.commandName} evidence ${id}`, context);
      const api = await connectApi(options, context.settings);
      const incident = await resolveIncident(api, id);
      const format = options.format === 'json' ? 'bundle' : options.format;
      const file = await whenWitnessed(
        () => api.evidence(incident, format, warnOn(context)),
        context,
      );
      await writeOutput(options.output, file, context);
      await warnOfUnvouched(api, context);
    });
}

/** Silent if the token may not list the agents. */
export async function warnOfUnvouched(api: ApiClient, context: Context): Promise<void> {
  const agents = await api.agents().catch(() => []);
  const names = agents.flatMap(({ agent, unvouched }) => (unvouched === true ? agent : []));
  if (names.length > 0) warnOn(context)(`${describeUnvouched(names)} ${VOUCH_ADVICE}`);
}

export const warnOn =
  ({ terminal }: Context) =>
  (warning: string): void =>
    terminal.say(`Warning: ${printable(warning)}`);

/** Witnesses cosign within a second or two, so wait for them instead of failing. */
const WITNESS_LIMIT_MS = 15_000;

export async function whenWitnessed<T extends object>(
  fetchEvidence: () => Promise<T>,
  { terminal }: Context,
): Promise<T> {
  let isAnnounced = false;
  const attempt = async (): Promise<T | null> => {
    try {
      return await fetchEvidence();
    } catch (error) {
      if (!isTrustMonitorError(error, 'evidence.pending')) throw error;
      if (!isAnnounced) terminal.say(`Waiting: ${printable(error.message)}`);
      isAnnounced = true;
      return null;
    }
  };
  return (await until(attempt, { withinMs: WITNESS_LIMIT_MS })) ?? fetchEvidence();
}

/** What the subcommands of `trustmonitor incidents` share. */
import { Command } from 'commander';
import { type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { INCIDENT_ARGUMENT, resolveIncident } from '../../platform/input/incident-id.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface IncidentOptions extends ApiDataOptions {
  readonly public?: boolean;
  readonly stop?: boolean;
  readonly reason?: string;
  readonly as?: string;
}

/** A subcommand whose first argument is an incident. */
export function incidentCommand(
  name: string,
  context: Context,
  run: (api: ApiClient, id: string, options: IncidentOptions, ...rest: string[]) => Promise<void>,
): Command {
  const command = withApiData(new Command(name));
  return command.argument('<id>', INCIDENT_ARGUMENT).action(async (id: string) => {
    // The parent has options of the same names, and consumes them.
    const options = command.optsWithGlobals<IncidentOptions>();
    const api = await connectToChange(options, context);
    await run(api, await resolveIncident(api, id), options, ...command.args.slice(1));
  });
}

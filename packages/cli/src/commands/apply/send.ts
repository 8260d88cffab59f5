/** Loading, sending and error reporting for `validate`, `plan` and `apply`. */
import {
  DEFAULT_OWNER,
  isTrustMonitorError,
  TrustMonitorError,
  type PlanInput,
  type PlanResult,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '../../api/client.ts';
import { action, type Context } from '../../context.ts';
import { EXIT } from '../../exit.ts';
import { ownerName, withApiData, type ApiDataOptions } from '../../input/options.ts';
import { formatFault, type Fault } from '../../monitors-file/fault.ts';
import { loadMonitors, type LoadedMonitors } from '../../monitors-file/load.ts';
import { faultsOfRefusal } from '../../monitors-file/server-faults.ts';
import { printable } from '../../output/printable.ts';
import { plural } from '../../output/words.ts';
import { renderChanges, summarise } from './print.ts';

interface PlanOptions extends ApiDataOptions {
  readonly owner?: string;
  readonly prune?: boolean;
  readonly takeOver?: boolean;
}

/** `plan` and `apply` differ only in the request and the summary. */
export function sendCommand(method: 'plan' | 'apply', context: Context): Command {
  return withApiData(new Command(method))
    .argument('<path>', 'file, or folder of *.yaml files')
    .option('--owner <name>', 'owner of the monitors (`owner` in the file)', ownerName)
    .option('--prune', "delete this owner's monitors that are no longer in the file")
    .option('--take-over', 'also write monitors that another owner has applied')
    .action(
      action(context, async (path: string, options: PlanOptions) => {
        const { terminal, settings } = context;
        const loaded = await loadOrReport(path, context);
        if (loaded === null) return EXIT.usage;
        const plan = planOf(loaded, options);
        const api = await connectApi(options, settings);
        const result = await sendOrReport(api, method, plan, loaded, context);
        if (result === null) return EXIT.usage;
        if (options.json === true) terminal.json(result);
        else {
          terminal.print(renderChanges(result, terminal.paint));
          if (method === 'apply') terminal.say(`\nApplied: ${summarise(result, true)}.`);
          else terminal.say(`\nPlan: ${summarise(result, false)}. Nothing was changed.`);
        }
        return EXIT.ok;
      }),
    );
}

/** Prints errors to stderr and returns null if the files are invalid. */
export async function loadOrReport(
  path: string,
  { terminal, settings }: Context,
): Promise<LoadedMonitors | null> {
  const result = await loadMonitors(path, settings.environment);
  if (result.ok) return result.loaded;
  reportFaults(result.faults, terminal);
  return null;
}

/** The request body. Throws `config.invalid` for `--prune` without an owner. */
function planOf({ body }: LoadedMonitors, options: PlanOptions): PlanInput {
  const owner = options.owner ?? body.owner;
  if (options.prune === true && owner === undefined) {
    throw new TrustMonitorError('config.invalid', '--prune requires an owner', {
      where: '--prune',
      hint:
        'write "owner: NAME" in the file, or give --owner; what was applied without a name ' +
        `has --owner ${DEFAULT_OWNER}`,
    });
  }
  return {
    ...body,
    ...(owner === undefined ? {} : { owner }),
    ...(options.prune === true ? { prune: true } : {}),
    ...(options.takeOver === true ? { takeOver: true } : {}),
  };
}

/** If the API rejects the plan, prints the errors with their source lines and returns null. */
export async function sendOrReport(
  api: ApiClient,
  method: 'plan' | 'apply',
  plan: PlanInput,
  loaded: LoadedMonitors,
  { terminal }: Context,
): Promise<PlanResult | null> {
  try {
    return await api[method](plan);
  } catch (error) {
    const faults = isTrustMonitorError(error) ? faultsOfRefusal(error, loaded) : null;
    if (faults === null) throw error;
    reportFaults(faults, terminal, isTrustMonitorError(error) ? error.hint : undefined);
    return null;
  }
}

export function reportFaults(
  faults: readonly Fault[],
  terminal: Context['terminal'],
  hint?: string,
): void {
  for (const fault of faults) terminal.say(printable(formatFault(fault)));
  if (hint !== undefined) terminal.say(`  ${terminal.paintStderr('bold', 'try:')}   ${hint}`);
  const summary = `${plural(faults.length, 'fault')}; nothing was changed`;
  terminal.say(`${terminal.paintStderr('red', 'error:')} ${summary}`);
}

/** Loading, sending and error reporting for `validate`, `plan` and `apply`. */
import { isTrustMonitorError, type PlanInput, type PlanResult } from '@trustmonitor/protocol';
import type { ApiClient } from '../api/client.ts';
import type { Context } from '../context.ts';
import { ReportedError } from '../exit.ts';
import {
  formatFault,
  type Fault,
  type LoadedMonitors,
  faultsOfRefusal,
} from '@trustmonitor/import/monitors-file';
import { loadMonitors, type LoadOptions } from './load.ts';
import { pastWindows } from './past-windows.ts';
import { printable } from '../output/printable.ts';
import { plural } from '../output/words.ts';

/** Prints the errors and throws `ReportedError` if the files are invalid. */
export async function loadOrReport(
  paths: string | readonly string[],
  { terminal, settings }: Context,
  options: LoadOptions = {},
): Promise<LoadedMonitors> {
  const result = await loadMonitors(paths, settings.environment, options);
  if (result.ok) return result.loaded;
  reportFaults(result.faults, terminal);
  throw new ReportedError();
}

/** Prints what the API rejects with its source lines, and throws `ReportedError`. */
export async function sendOrReport(
  api: ApiClient,
  method: 'plan' | 'apply',
  plan: PlanInput,
  loaded: LoadedMonitors,
  { terminal }: Context,
): Promise<PlanResult> {
  for (const past of pastWindows(loaded.origin, Date.now())) {
    terminal.say(printable(`Warning: ${formatFault(past)}`));
  }
  try {
    return await (method === 'plan' ? api.plan(plan, { replays: true }) : api.apply(plan));
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const faults = faultsOfRefusal(error, loaded);
    if (faults === null) throw error;
    reportFaults(faults, terminal, error.hint);
    throw new ReportedError();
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

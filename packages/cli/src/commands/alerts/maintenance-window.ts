/** What `maintenance add` and `maintenance run` share: a window's monitors, and its id. */
import { randomBytes } from 'node:crypto';
import {
  MaintenanceResource,
  TrustMonitorError,
  type MaintenanceInput,
  type Selector,
} from '@trustmonitor/protocol';
import { Option, type Command } from 'commander';
import type { ApiClient } from '../../platform/api/client.ts';
import {
  readSelector,
  selectorWords,
  withSelector,
  type SelectorOptions,
} from '../../platform/input/selector.ts';

export interface CoveredOptions extends SelectorOptions {
  readonly all?: boolean;
}

export const withCovered = (command: Command): Command =>
  withSelector(command).addOption(
    new Option('--all', 'every monitor').conflicts(['monitor', 'group', 'label']),
  );

/** Undefined if no flag names any monitors. */
export function readCovered(options: CoveredOptions): Selector | undefined {
  if (options.label.some((text) => text.indexOf('=') < 1))
    throw missing('--label', 'a name and a pattern, as in team=shop');
  return options.all === true ? {} : readSelector(options);
}

export function missing(where: string, what: string): TrustMonitorError {
  return new TrustMonitorError('config.invalid', `${where} must say ${what}`, { where });
}

export const noMonitors = (): TrustMonitorError =>
  missing('--monitor', 'which monitors to cover; or use --group, --label or --all');

/** Such as `2027-03-01-0900-4f2a1c`. */
export function drawWindowId(nowMs: number): string {
  const minute = new Date(nowMs).toISOString().slice(0, 16).replace('T', '-').replace(':', '');
  return `${minute}-${randomBytes(3).toString('hex')}`;
}

/** Throws `not_found` for a window that starts now and covers no monitor. A later one may be for monitors to come. */
export async function requireMatch(api: ApiClient, window: MaintenanceInput): Promise<void> {
  const { from = '', until = '', selector } = window;
  if (!(Date.parse(from) <= Date.now() && Date.now() < Date.parse(until))) return;
  const query = { dryRun: 'true' };
  const request = { method: 'POST', path: '/v1/maintenance', body: window, query } as const;
  const { occurrences } = (await api.described(
    request,
    MaintenanceResource,
  )) as MaintenanceResource;
  if (!occurrences.some(({ monitors }) => monitors === 0)) return;
  const message = `no monitor matches ${selectorWords(selector)}, so no window was added`;
  throw new TrustMonitorError('not_found', message, {
    hint: 'check --monitor, --group and --label, also for upper and lower case; `trustmonitor monitors` lists them',
  });
}

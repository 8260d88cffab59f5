/** What `maintenance add` and `maintenance run` share: a window's monitors, and its id. */
import { randomBytes } from 'node:crypto';
import {
  MaintenanceResource,
  MINUTE_MS,
  parseDuration,
  TrustMonitorError,
  type MaintenanceInput,
  type Selector,
} from '@trustmonitor/protocol';
import { Option, type Command } from 'commander';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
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

/** The value of `--for`, in milliseconds. */
export function readLength(text: string | number): number {
  const ms = parseDuration(text, '--for');
  if (ms >= MINUTE_MS) return ms;
  throw new TrustMonitorError('config.invalid', `--for ${text} is shorter than a minute`, {
    where: '--for',
    hint: 'a window lasts at least a minute: write --for 1m',
  });
}

/** Whether a pattern of `--monitor` selects alerts that belong to no monitor. */
export const namesNoMonitor = (pattern: string): boolean => /^(notice|source):/.test(pattern);

/**
 * Throws `not_found` for a window that starts now, if one of its names or groups matches no monitor. A later window may be
 * for monitors to come. It asks with dry runs, because the token need not be allowed to list monitors.
 */
export async function requireMatch(api: ApiClient, window: MaintenanceInput): Promise<void> {
  const { from = '', until = '' } = window;
  if (!(Date.parse(from) <= Date.now() && Date.now() < Date.parse(until))) return;
  for (const selector of splitSelector(window.selector)) {
    const [body, query] = [{ ...window, selector }, { dryRun: 'true' }];
    const { occurrences } = (await api.described(
      { method: 'POST', path: '/v1/maintenance', body, query },
      MaintenanceResource,
    )) as MaintenanceResource;
    if (!occurrences.some(({ monitors }) => monitors === 0)) continue;
    const message = `no monitor matches ${selectorWords(selector)}, so no window was added`;
    throw new TrustMonitorError('not_found', message, {
      hint: 'check --monitor, --group and --label, also for upper and lower case; `trustmonitor monitors` lists them',
    });
  }
}

/** One selector for each name, and for each of several groups. */
function splitSelector(selector: Selector): Selector[] {
  const { monitors, groups = [] } = selector;
  const byGroup = groups.length > 1 ? groups.map((one) => ({ ...selector, groups: [one] })) : [];
  if (monitors === undefined) return byGroup.length > 0 ? byGroup : [selector];
  const names = monitors.filter((one) => !namesNoMonitor(one));
  return [...names.map((one) => ({ ...selector, monitors: [one] })), ...byGroup];
}

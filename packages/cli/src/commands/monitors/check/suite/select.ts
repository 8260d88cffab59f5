/** Selects the monitors of files that a run checks. */
import type { Context } from '@trustmonitor/cli-base/context';
import { loadOrReport } from '@trustmonitor/cli-base/monitors-file/send';
import {
  checkKindOf,
  isSelected,
  MONITOR_KIND,
  nearest,
  testRunOf,
  TrustMonitorError,
  type MonitorInput,
  type Selectable,
} from '@trustmonitor/protocol';
import { readCondition } from '../../../../platform/input/labels.ts';
import type { EnvFileOption } from '../../../../platform/input/options.ts';
import { buildMatcher, type SelectorOptions } from '../../../../platform/input/selector.ts';
import { suggestNamed } from '../../../../platform/names/match.ts';
import type { Suite, SuiteMonitor } from './plan.ts';

interface Selection extends SelectorOptions, EnvFileOption {
  readonly file: readonly string[];
  readonly baseUrl: readonly string[];
}

type Listed = Omit<SuiteMonitor, 'place'>;

/** `names` are ids or names. Throws `input.malformed` if one has no monitor, or nothing is left to check. */
export async function selectSuite(
  names: readonly string[],
  options: Selection,
  context: Context,
): Promise<Suite> {
  const matches = buildMatcher(options);
  const [all, selected, skipped]: [Listed[], Listed[], Suite['skipped'][number][]] = [[], [], []];
  const monitors: Selectable[] = [];
  const select = (one: Selectable, input: MonitorInput): boolean => {
    const listed = { id: one.id, name: one.name ?? one.id, group: one.group ?? null };
    all.push(listed);
    monitors.push(one);
    const isNamed = names.some((name) => isCalled(listed, name));
    if (!matches(one) || (names.length > 0 && !isNamed)) return false;
    const reason = findReasonToSkip(input, isNamed);
    if (reason === null) selected.push(listed);
    else skipped.push({ ...listed, reason });
    return reason === null;
  };
  const { body, origin } = await loadOrReport(options.file, context, {
    ...options,
    select,
    // A CI job's environment may hold production's secrets, which a preview must not get in place of its own.
    prefersEnvFile: options.baseUrl.length > 0,
  });
  const where = options.file.join(', ');
  const unknown = names.find((name) => !all.some((one) => isCalled(one, name)));
  if (unknown !== undefined) {
    const message = `no monitor ${unknown} in ${where}${suggestNamed(all, unknown)}`;
    throw new TrustMonitorError('input.malformed', message, {
      hint: `name one of them: ${listIds(all)}`,
    });
  }
  refuseTypos(options, monitors, where);
  const placed = origin.sections.get(MONITOR_KIND) ?? [];
  if (selected.length === 0) throw nothingToCheck(where, all, skipped);
  const checks = body.monitors.map((monitor, i) => {
    const [listed, at] = [selected[i], placed[i]];
    if (listed === undefined || at === undefined) throw new Error('a monitor was not selected');
    return {
      ...listed,
      place: at.source.placeOf(at.path),
      body: testRunOf(monitor, body.defaults),
    };
  });
  return { checks, skipped };
}

/** Beside a selector that matches, a mistyped one would silently change what is tested. */
function refuseTypos(options: SelectorOptions, all: readonly Selectable[], where: string): void {
  const refuse = (flag: string, text: string, known: readonly string[], meant?: string) => {
    const suggestion = meant === undefined ? '' : `; did you mean ${meant}?`;
    const ids = listIds([...new Set(known)].map((id) => ({ id })));
    return new TrustMonitorError(
      'input.malformed',
      `no monitor in ${where} matches ${flag} ${text}${suggestion}`,
      {
        hint: ids === '' ? `leave out ${flag}` : `select among these: ${ids}`,
      },
    );
  };
  const [ids, groups] = [all.map(({ id }) => id), all.flatMap(({ group }) => group ?? [])];
  for (const text of options.monitor) {
    if (!all.some((one) => isSelected(one, { monitors: [text] })))
      throw refuse('--monitor', text, ids, nearest(text, ids));
  }
  for (const text of options.group) {
    if (!all.some((one) => isSelected(one, { groups: [text] })))
      throw refuse('--group', text, groups, nearest(text, groups));
  }
  const labels = [...new Set(all.flatMap((one) => Object.keys(one.labels)))];
  for (const { name, isNegated } of options.label.map(readCondition)) {
    if (labels.includes(name)) continue;
    const meant = nearest(name, labels);
    // `preview!=skip` is right before any monitor has that label.
    if (!isNegated || meant !== undefined) throw refuse('--label', name, labels, meant);
  }
}

const isCalled = ({ id, name }: Listed, text: string): boolean => id === text || name === text;

function findReasonToSkip(input: MonitorInput, isNamed: boolean): string | null {
  if (checkKindOf(input).isPushed === true) return 'not probed';
  return input.enabled === false && !isNamed ? 'paused' : null;
}

/** A mistyped label must not pass as a suite without failures. */
function nothingToCheck(where: string, all: readonly Listed[], skipped: Suite['skipped']) {
  const [message, hint] =
    skipped.length === 0
      ? [`no monitor in ${where} matches the selection`, `select among these: ${listIds(all)}`]
      : [
          `every selected monitor is paused or not probed: ${listIds(skipped)}`,
          'name a paused monitor to check it; heartbeats and composites have no check',
        ];
  return new TrustMonitorError('input.malformed', message, { hint });
}

const MAX_LISTED = 20;

export function listIds(monitors: readonly { readonly id: string }[]): string {
  const ids = monitors.slice(0, MAX_LISTED).map(({ id }) => id);
  const more = monitors.length - ids.length;
  return ids.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

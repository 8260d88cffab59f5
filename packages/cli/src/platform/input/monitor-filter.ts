/** The flags that choose among the present monitors: a selector, and states. */
import { Verdict, type MonitorResource } from '@trustmonitor/protocol';
import { InvalidArgumentError, type Command } from 'commander';
import { buildMatcher, withMatcher, type SelectorOptions } from './selector.ts';

const STATES = [...Verdict.enum, 'pending', 'paused', 'maintenance'] as const;
export type MonitorState = (typeof STATES)[number];

export interface FilterOptions extends SelectorOptions {
  readonly state: readonly MonitorState[];
}

export const stateOf = ({ enabled, shown }: MonitorResource): MonitorState =>
  enabled ? (shown.state ?? 'pending') : 'paused';

export function withFilter(command: Command): Command {
  const help = `${STATES.join(', ')}; can be repeated`;
  return withMatcher(command).option('--state <state>', help, collectStates, []);
}

function collectStates(text: string, before: readonly MonitorState[]): MonitorState[] {
  const states = text.split(',').map((word) => {
    // Lists show a pending monitor as waiting.
    const state = STATES.find((one) => one === (word === 'waiting' ? 'pending' : word));
    if (state !== undefined) return state;
    throw new InvalidArgumentError(`It must be one of ${STATES.join(', ')}.`);
  });
  return [...before, ...states];
}

export function filterMonitors(
  all: readonly MonitorResource[],
  options: FilterOptions,
): MonitorResource[] {
  const [matches, { state }] = [buildMatcher(options), options];
  // Checks go on during maintenance, so such a monitor also has its verdict as a state.
  const isInState = (one: MonitorResource): boolean =>
    state.includes(stateOf(one)) || (one.planned === true && state.includes('maintenance'));
  return all.filter((one) => matches(one) && (state.length === 0 || isInState(one)));
}

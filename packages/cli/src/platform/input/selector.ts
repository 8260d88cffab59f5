/** The flags that select monitors: the same in every command. */
import { isSelected, type Selectable, type Selector } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import { readCondition, readPatterns } from './labels.ts';
import { collect } from './options.ts';

export interface SelectorOptions {
  readonly monitor: readonly string[];
  readonly group: readonly string[];
  readonly label: readonly string[];
}

function withFlags(command: Command, labelHelp: string): Command {
  return command
    .option('--monitor <pattern>', 'id or name, with * as wildcard; can be repeated', collect, [])
    .option('--group <pattern>', 'group of monitors; can be repeated', collect, [])
    .option('--label <name=pattern>', `${labelHelp}; repeat to require several`, collect, []);
}

/** For a selector that the server stores. Read it with `selectorOf`. */
export const withSelector = (command: Command): Command =>
  withFlags(command, 'a label that they must have');

/** For a choice that the command makes itself. Read it with `buildMatcher`. */
export const withMatcher = (command: Command): Command =>
  withFlags(command, 'a label that they must have, or with != must not');

export const hasSelector = ({ monitor, group, label }: SelectorOptions): boolean =>
  monitor.length + group.length + label.length > 0;

/** A label without a pattern may have any value. */
export function selectorOf({ monitor, group, label }: SelectorOptions): Selector {
  return {
    ...(monitor.length === 0 ? {} : { monitors: [...monitor] }),
    ...(group.length === 0 ? {} : { groups: [...group] }),
    ...(label.length === 0 ? {} : { labels: readPatterns(label) }),
  };
}

/** Every `--label` must hold. As in Prometheus, `!=` holds for a monitor without that label. */
export function buildMatcher(options: SelectorOptions): (monitor: Selectable) => boolean {
  const named = selectorOf({ ...options, label: [] });
  const conditions = options.label.map(readCondition);
  return (monitor) =>
    isSelected(monitor, named) &&
    conditions.every(
      ({ name, pattern, isNegated }) =>
        isSelected(monitor, { labels: { [name]: pattern } }) !== isNegated,
    );
}

/** Undefined if no flag names any monitors. */
export function readSelector(options: SelectorOptions): Selector | undefined {
  return hasSelector(options) ? selectorOf(options) : undefined;
}

export function selectorWords({ monitors = [], groups = [], labels = {} }: Selector): string {
  const words = [
    ...monitors,
    ...groups.map((group) => `group ${group}`),
    ...Object.entries(labels).map(([name, pattern]) => `${name}=${pattern}`),
  ];
  return words.length === 0 ? 'all' : words.join(', ');
}

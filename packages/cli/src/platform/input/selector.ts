/** The flags that select monitors: the same in every command. */
import type { Selector } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import { collect } from './options.ts';

export interface SelectorOptions {
  readonly monitor: readonly string[];
  readonly group: readonly string[];
  readonly label: readonly string[];
}

export function withSelector(command: Command): Command {
  return command
    .option('--monitor <pattern>', 'id or name, with * as wildcard; can be repeated', collect, [])
    .option('--group <pattern>', 'group of monitors; can be repeated', collect, [])
    .option('--label <name=pattern>', 'a label that they must have; can be repeated', collect, []);
}

/** A label without a pattern may have any value. */
export function selectorOf({ monitor, group, label }: SelectorOptions): Selector {
  const labels = label.map((text) => {
    const at = text.indexOf('=');
    return at < 1 ? ([text, '*'] as const) : ([text.slice(0, at), text.slice(at + 1)] as const);
  });
  return {
    ...(monitor.length === 0 ? {} : { monitors: [...monitor] }),
    ...(group.length === 0 ? {} : { groups: [...group] }),
    ...(labels.length === 0 ? {} : { labels: Object.fromEntries(labels) }),
  };
}

/** Undefined if no flag names any monitors. */
export function readSelector(options: SelectorOptions): Selector | undefined {
  const selector = selectorOf(options);
  return Object.keys(selector).length === 0 ? undefined : selector;
}

export function selectorWords({ monitors = [], groups = [], labels = {} }: Selector): string {
  const words = [
    ...monitors,
    ...groups.map((group) => `group ${group}`),
    ...Object.entries(labels).map(([name, pattern]) => `${name}=${pattern}`),
  ];
  return words.length === 0 ? 'all' : words.join(', ');
}

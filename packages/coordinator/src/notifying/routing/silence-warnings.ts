/** Points out a silence that is probably not what was meant. It is created all the same. */
import {
  isEverything,
  isSelected,
  nearest,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';

/** `all`: the caller explicitly selects every monitor. */
export function silenceWarnings(
  selector: Selector,
  all: boolean,
  monitors: readonly Selectable[],
): string[] {
  if (isEverything(selector)) return all ? [] : ['this silence matches every monitor'];
  if (monitors.some((monitor) => isSelected(monitor, selector))) return [];
  const unmatched = unmatchedPatterns(selector, monitors);
  return unmatched.length > 0 ? unmatched : ['no monitor matches all parts of this silence'];
}

/** The patterns that match nothing, each with a suggestion. */
function unmatchedPatterns(
  { monitors: names = [], groups = [], labels = {} }: Selector,
  monitors: readonly Selectable[],
): string[] {
  const known = {
    monitors: monitors.flatMap(({ id, name }) => (name === undefined ? [id] : [id, name])),
    groups: monitors.flatMap(({ group }) => group ?? []),
    labels: monitors.flatMap((one) =>
      Object.entries(one.labels).map(([name, value]) => `${name}=${value}`),
    ),
  };
  const warn = (part: Selector, of: keyof typeof known, text: string): string[] => {
    if (monitors.some((monitor) => isSelected(monitor, part))) return [];
    const near = nearest(text.replaceAll('*', ''), known[of]);
    return [`"${text}" matches no monitor${near === undefined ? '' : `; did you mean "${near}"?`}`];
  };
  return [
    ...names.flatMap((name) => warn({ monitors: [name] }, 'monitors', name)),
    ...groups.flatMap((group) => warn({ groups: [group] }, 'groups', group)),
    ...Object.entries(labels).flatMap(([name, pattern]) =>
      warn({ labels: { [name]: pattern } }, 'labels', `${name}=${pattern}`),
    ),
  ];
}

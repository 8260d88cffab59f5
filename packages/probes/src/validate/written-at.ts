import {
  CHECK_KINDS,
  type MonitorInput,
  type StepInput,
  stepWrittenAt,
} from '@trustmonitor/protocol';

/** Maps paths in a completed monitor to their paths in the input. */
const WRITTEN_AT: readonly (readonly [complete: string, written: string])[] = [
  ['/intervalMs', '/interval'],
  ['/check/timeoutMs', '/timeout'],
  ['/policy/confirmAfterMs', '/confirm/after'],
  ['/check/degradedAfterMs', '/degradedAfter'],
  // The longest prefix wins: a built-in plugin's over that of all plugins.
  ...CHECK_KINDS.flatMap((kind) => Object.entries(kind.writtenAt ?? {}))
    .toSorted(([a], [b]) => b.length - a.length)
    .map(([complete, written]) => [`/check${complete}`, written] as const),
  ['/check/', '/'],
];

/**
 * Maps a pointer into the completed monitor, or its check, to one into the input. `assertions`: the
 * input location of each assertion. `steps`: the input steps.
 */
export function writtenAt(
  pointer: string,
  assertions: readonly string[] = [],
  steps: MonitorInput['steps'] = [],
): string {
  const [, i, ofStep = ''] = /^(?:\/check)?\/journey\/steps\/(\d+)(.*)$/.exec(pointer) ?? [];
  if (i !== undefined)
    return `/steps/${i}${stepWrittenAt(ofStep, steps[Number(i)] as StepInput | undefined)}`;
  const found = WRITTEN_AT.find(([complete]) => pointer.startsWith(complete));
  const written = found === undefined ? pointer : found[1] + pointer.slice(found[0].length);
  const [, index, rest = ''] = /^\/assertions\/(\d+)(\/.*)?$/.exec(written) ?? [];
  const place = assertions[Number(index)];
  return place === undefined ? written : place + rest;
}

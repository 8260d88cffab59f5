/** Which of a server's monitors get the history of imported ones. */
import {
  newIdOf,
  slugOf,
  type ImportedHistoryInput,
  type MonitorInput,
} from '@trustmonitor/protocol';

interface Stored {
  readonly id: string;
  readonly name: string;
  readonly check: object;
}

interface Placement {
  readonly placed: readonly { readonly id: string; readonly history: ImportedHistoryInput }[];
  /** Why each of the others has no place. */
  readonly refused: readonly string[];
}

/** An id alone might be that of an unrelated monitor, or of another with the same name. */
export function placeHistories(
  histories: ReadonlyMap<string, ImportedHistoryInput>,
  imported: readonly MonitorInput[],
  stored: readonly Stored[],
): Placement {
  const placed: Placement['placed'][number][] = [];
  const refused: string[] = [];
  for (const monitor of imported) {
    const { id = '', name = id } = monitor;
    const history = histories.get(id);
    if (history === undefined) continue;
    const namesakes = stored.filter((one) => one.name === name);
    const alike = namesakes.filter(({ check }) => addressOf(check) === addressOf(monitor));
    const candidates = alike.length > 0 ? alike : namesakes;
    // An earlier release's import split the name at its accents.
    const ids = id === newIdOf(name) ? [id, slugOf(name)] : [id];
    const found = ids.find((one) => candidates.some((candidate) => candidate.id === one));
    if (found !== undefined) placed.push({ id: found, history });
    else refused.push(`${id}: was left out: there is no monitor "${name}" with this id and target`);
  }
  return { placed, refused };
}

/** A monitor's URL or host, in a form that can be compared. */
export function addressOf(target: object): string | null {
  if ('host' in target && typeof target.host === 'string') return target.host.toLowerCase();
  if (!('url' in target) || typeof target.url !== 'string') return null;
  // A stored address may be normalized, and an imported one is as it was written.
  return (URL.parse(target.url)?.href ?? target.url)
    .replace(/^[^/]*\/\/[^/?#]*/, (origin) => origin.toLowerCase().replace(/:(?:80|443)$/, ''))
    .replace(/\/(?=\?|$)/, '');
}

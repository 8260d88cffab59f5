/** What the evidence of a file's monitors would show, although its author may not expect it. */
import { completeMonitor, exposedSecrets, shownValues } from '@trustmonitor/protocol';
import type { LoadedMonitors } from '@trustmonitor/import/monitors-file';

export interface Revealed {
  /** A variable of the environment, or the name of a value that looks like a secret. */
  readonly name: string;
  readonly kind: 'variable' | 'secret';
  /** The ids of the monitors whose evidence shows it. */
  readonly monitors: string[];
}

/** Shorter values are parts of others by chance. */
const MIN_PART_CHARS = 4;

export function findRevealed({ body, unmarked }: LoadedMonitors): Revealed[] {
  const found = new Map<string, Revealed>();
  const add = (kind: Revealed['kind'], name: string, id: string): void => {
    const entry = found.get(`${kind} ${name}`) ?? { name, kind, monitors: [] };
    entry.monitors.push(id);
    found.set(`${kind} ${name}`, entry);
  };
  for (const input of body.monitors) {
    const monitor = completeMonitor(input, body.defaults);
    const { id, check, regions } = monitor;
    const shown = shownValues({ id, check, regions }).flatMap(({ value }) => value ?? []);
    for (const [name, value] of unmarked) {
      if (shown.some((text) => shows(text, value))) add('variable', name, id);
    }
    for (const name of exposedSecrets(monitor)) add('secret', name, id);
  }
  return [...found.values()];
}

function shows(text: string, value: string): boolean {
  if (value.length < MIN_PART_CHARS) return text.split(/[^\w-]+/).includes(value);
  // A whole URL is stored without its secret parameters and its login.
  const place = URL.canParse(value) ? new URL(value).host : '';
  const forms = [value, JSON.stringify(value).slice(1, -1), ...(place === '' ? [] : [place])];
  return forms.some((form) => text.includes(form));
}

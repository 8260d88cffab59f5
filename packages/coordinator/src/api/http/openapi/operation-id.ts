/** The name of an operation, as clients call it: `listMonitors`, `getMonitor`, `acknowledge...`. */

export interface Described {
  readonly method: string;
  /** In OpenAPI syntax, with parameters in braces. */
  readonly path: string;
  /** Whether a GET of the path returns a list. */
  readonly isList: boolean;
}

const VERBS: Readonly<Record<string, string>> = { put: 'replace', patch: 'update' };
const PREFIXES = ['v1', '.well-known', 'trustmonitor'];

/** Derived from the path. A route can set a better `operationId` in its schema. */
export function operationIdOf({ method, path, isList }: Described): string {
  const parts = path.split('/').filter((part) => part !== '' && !PREFIXES.includes(part));
  const isParameter = (part: string | undefined): boolean => part?.startsWith('{') === true;
  const names = parts.flatMap((part, i) => {
    if (isParameter(part)) return [];
    const isOne = isParameter(parts[i + 1]) || method === 'post';
    return [capital(isOne ? singular(part) : part)];
  });
  const last = parts.at(-1) ?? '';
  if (method === 'get') return `${isList ? 'list' : 'get'}${names.join('')}`;
  if (method !== 'post') return `${VERBS[method] ?? method}${names.join('')}`;
  // A POST to a collection creates; any other last segment is the action.
  if (isList || singular(last) !== last) return `create${names.join('')}`;
  const done = names.pop() ?? '';
  return done.charAt(0).toLowerCase() + done.slice(1) + names.join('');
}

function capital(part: string): string {
  return part
    .replace(/\.\w+$/, '')
    .split('-')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
}

const singular = (word: string): string =>
  /(?:ss|us|is)$/.test(word) ? word : word.replace(/ies$/, 'y').replace(/(?<=ch)es$|s$/, '');

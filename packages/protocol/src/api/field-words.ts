/** Fields and values of a monitors file, as the forms name them. */

/** Only those whose form says something else than their key. */
const LABELS: Readonly<Record<string, string>> = {
  id: 'Name',
  url: 'URL',
  degradedAfter: 'Slow threshold',
  interval: 'Check interval',
  enabled: 'Running',
  mode: 'Check from',
  quorum: 'Regions that must agree',
  alerts: 'Channels',
  http: 'HTTP',
  tls: 'TLS',
  dns: 'DNS',
  slo: 'SLO',
};

/** `http.maxRedirects` is "HTTP › max redirects". Names of labels and headers stay as they are. */
export function fieldWords(field: string): string {
  const [, path = field, name] = /^(.*?(?:labels|headers))\.(.+)$/.exec(field) ?? [];
  const parts = path.split('.').map((key) => {
    if (/^\d+$/.test(key)) return String(Number(key) + 1);
    return Object.hasOwn(LABELS, key)
      ? LABELS[key]
      : key.replace(/[A-Z]/g, (one) => ` ${one.toLowerCase()}`);
  });
  const words = [...parts, ...(name === undefined ? [] : [name])].join(' › ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

const MAX_CHARACTERS = 400;

/** Names of rotations and people, by the form that a file has for them, such as `rotation:primary`. */
type Names = ReadonlyMap<string, string>;

export function valueWords(value: unknown, names: Names = new Map()): string {
  const words = wordsOf(value, names);
  return words.length > MAX_CHARACTERS ? `${words.slice(0, MAX_CHARACTERS)}…` : words;
}

function wordsOf(value: unknown, names: Names): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return value === '' ? 'empty' : (names.get(value) ?? value);
  const parts = Array.isArray(value)
    ? value.map((one) => wordsOf(one, names))
    : Object.entries(value ?? {}).map(([key, one]) => `${key}: ${wordsOf(one, names)}`);
  return parts.length === 0 ? 'none' : parts.join(Array.isArray(value) ? '; ' : ', ');
}

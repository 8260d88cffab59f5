/** The values of a signed file in plain words. A field that is not listed here is still shown. */
import { shownValues } from '@trustmonitor/protocol';
import { capitalised } from '../model/words.ts';

/** Keys that do not explain themselves. Empty: a wrapper that says nothing. */
const WORDS = new Map(
  Object.entries({
    v: 'format version',
    _type: 'format',
    predicate: '',
    predicateType: 'kind of record',
    subject: 'target',
    phases: 'time for',
    resolve: 'DNS lookup',
    connect: 'connecting',
    total: 'everything',
    selfCheck: 'agent',
    canaries: 'connection test',
    queued: 'queue length',
    family: 'IP version',
    headers: 'header',
    certificates: 'certificate',
    failedAssertions: 'failed assertion',
    notBefore: 'valid from',
    notAfter: 'valid until',
    sha256: 'SHA-256',
    keyring: 'key ring',
    keyid: 'key ID',
    prev: 'previous',
    seq: 'number',
    round: 'check ID',
    rounds: 'checks',
    check: 'check fingerprint',
    final: 'last attempt',
    assertions: 'assertion',
    op: 'comparison',
    retries: 'retry',
    classes: 'on',
  }),
);
const ACRONYM = /\b(?:url|http|tls|dns|tcp|icmp|ip|id|json)\b/g;
/** Users choose the keys below these. */
const OWN_NAMES = new Set(['headers', 'fields', 'arguments', 'labels']);

const keyWords = (key: string): string =>
  WORDS.get(key) ??
  key
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .replace('sha256', 'SHA-256')
    .replace(ACRONYM, (word) => word.toUpperCase());

function describe(path: readonly string[], value: string | null): [label: string, text: string] {
  const words = path.map((key, i) => {
    if (/^\d+$/.test(key)) return '';
    return OWN_NAMES.has(path[i - 1] ?? '') ? `“${key}”` : keyWords(key.replace(/[MU]s$/, ''));
  });
  const label = capitalised(words.filter(Boolean).join(' '));
  if (value === null) return [label, '(secret, not shown)'];
  const unit = OWN_NAMES.has(path.at(-2) ?? '') ? '' : path.at(-1)?.slice(-2);
  if (!/^\d+$/.test(value) || (unit !== 'Ms' && unit !== 'Us')) return [label, value];
  const ms = Number(value) / (unit === 'Us' ? 1_000 : 1);
  return [label, ms >= 1_000 && ms % 100 === 0 ? `${ms / 1_000} s` : `${ms} ms`];
}

/** Each field once, with every value that it has. */
export function listValues(documents: readonly unknown[]): [label: string, text: string][] {
  const fields = new Map<string, Set<string>>();
  for (const { path, value } of documents.flatMap((one) => shownValues(one))) {
    const [label, text] = describe(path, value);
    fields.set(label, (fields.get(label) ?? new Set()).add(text));
  }
  return [...fields].map(([label, texts]) => [label, [...texts].join(', ')]);
}

/** The assertion subjects that each check type supports. */
import type { Assertion } from './assertion.ts';
import type { CheckType } from './check.ts';

type Subject = Assertion['subject'];

const CERTIFICATE: readonly Subject[] = ['cert.daysLeft', 'tls.version', 'tls.cipher'];
/** Available for every probed check type. */
const ANY: readonly Subject[] = ['latency', 'warnings'];
const CONTENT: readonly Subject[] = ['body', 'json', 'jsonSchema', 'size', 'sha256'];

const SUBJECTS: Readonly<Record<CheckType, ReadonlySet<Subject>>> = {
  http: new Set(['status', ...ANY, 'header', ...CONTENT, ...CERTIFICATE]),
  /** The content is everything received. */
  tcp: new Set([...ANY, ...CONTENT, ...CERTIFICATE]),
  tls: new Set([...ANY, ...CERTIFICATE]),
  dns: new Set([...ANY, 'dns.answers', 'dns.count', 'dns.rcode']),
  icmp: new Set([...ANY, 'loss']),
  grpc: new Set([...ANY, 'cert.daysLeft']),
  /** The content is the message that was expected, or the first one received. */
  websocket: new Set(['status', ...ANY, 'header', ...CONTENT, ...CERTIFICATE]),
  smtp: new Set([...ANY, ...CONTENT, ...CERTIFICATE]),
  /** The content is the program's output; JSON paths apply to its performance data. */
  plugin: new Set([...ANY, 'body', 'json']),
  heartbeat: new Set(),
  /** For the whole journey; steps have separate assertions. */
  journey: new Set(ANY),
};

export function subjectsOf(type: CheckType): ReadonlySet<Subject> {
  return SUBJECTS[type];
}

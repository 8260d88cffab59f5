/** Which assertions each check kind can be asked. */
import type { Assertion } from './assertion.ts';
import type { CheckType } from './check.ts';

type Subject = Assertion['subject'];

const CERTIFICATE: readonly Subject[] = ['cert.daysLeft', 'tls.version', 'tls.cipher'];
/** Available for every probed check type. */
const ANY: readonly Subject[] = ['latency', 'warnings'];
const CONTENT: readonly Subject[] = ['body', 'json', 'jsonSchema', 'size', 'sha256'];

const SUBJECTS: Readonly<Record<CheckType, ReadonlySet<Subject>>> = {
  http: new Set(['status', ...ANY, 'header', ...CONTENT, ...CERTIFICATE]),
  /** The content of a conversation is all that was received. */
  tcp: new Set([...ANY, ...CONTENT, ...CERTIFICATE]),
  tls: new Set([...ANY, ...CERTIFICATE]),
  dns: new Set([...ANY, 'dns.answers', 'dns.count', 'dns.rcode']),
  icmp: new Set([...ANY, 'loss']),
  grpc: new Set([...ANY, 'cert.daysLeft']),
  /** The content is the message that was expected, or the first one received. */
  websocket: new Set(['status', ...ANY, 'header', ...CONTENT, ...CERTIFICATE]),
  smtp: new Set([...ANY, ...CONTENT, ...CERTIFICATE]),
  /** The content is what the program printed; JSON paths look at its performance data. */
  plugin: new Set([...ANY, 'body', 'json']),
  heartbeat: new Set(),
  /** For the whole journey; steps have separate assertions. */
  journey: new Set(ANY),
};

/** The subjects that a check of this type has something to say about. */
export function subjectsOf(type: CheckType): ReadonlySet<Subject> {
  return SUBJECTS[type];
}

/** Probe failure classes and their attribution. */
import Type, { type Static } from 'typebox';
import { Code, Strict } from '../schema.ts';

/**
 * `transport`: no response exists. `application`: a valid response that is wrong. `own`: the
 * agent's fault, never the target's. `policy`: we refused to probe, or were refused.
 */
export type FailureKind = 'transport' | 'application' | 'own' | 'policy';

interface ClassFacts {
  readonly kind: FailureKind;
  /** The default, which a probe may override. */
  readonly attribution: 'target' | 'resolver' | 'network' | 'self';
  /** Retried by default: a transport failure that may be temporary. */
  readonly transient: boolean;
  /** The description shown to users. */
  readonly words: string;
}

const factsOf =
  (kind: FailureKind, attribution: Attribution) =>
  (words: string, transient = false): ClassFacts => ({ kind, attribution, transient, words });

const resolver = factsOf('transport', 'resolver');
const transport = factsOf('transport', 'target');
const application = factsOf('application', 'target');
const own = factsOf('own', 'self');
const policy = factsOf('policy', 'self');
const turnedAway = factsOf('policy', 'network');

/**
 * The classes of format 1 of signed results. Closed: its readers, and agents that take a retry
 * policy, refuse any other. Some are indistinguishable from outside the target; each such class says
 * so here.
 */
const FORMAT_1 = {
  /** NXDOMAIN, from the authority or from a resolver that makes it up. */
  dns_nxdomain: resolver('the name does not exist'),
  /** No name server answered: a dead server, a filter and a lost packet look the same. */
  dns_timeout: resolver('the name server did not answer in time', true),
  /** SERVFAIL, REFUSED, FORMERR, or no address of the family that was asked for. */
  dns_failure: resolver('the name server answered with an error', true),
  /** Nothing listens there, or a firewall answers with a reset: the same packet. */
  connect_refused: transport('the connection was refused', true),
  /** A dead host, a firewall that drops and a lost route look the same from here. */
  connect_timeout: transport('no connection in time', true),
  /** Closed or reset after the TCP connection and before the end of the TLS handshake. */
  connect_reset: transport('the connection was reset while opening', true),
  /** A router says so (`target`), or this machine has no route or family (`network`). */
  connect_unreachable: transport('no route to the address', true),
  /** Alerts, no common version or cipher, not TLS at all, or a handshake that stalls. */
  tls_handshake: transport('the TLS handshake failed'),
  tls_cert_expired: transport('the certificate has expired'),
  /** Self-signed, an unknown issuer, a missing intermediate, not yet valid, or revoked. */
  tls_cert_untrusted: transport('the certificate is not trusted'),
  tls_hostname_mismatch: transport('the certificate is for another name'),
  /** Slow, stalled and silently lost look the same from here. */
  read_timeout: transport('no complete answer in time', true),
  /** A reset, or an orderly close before the answer was complete. */
  read_reset: transport('the connection broke during the answer', true),
  protocol_error: transport('the answer is not valid for its protocol'),
  body_too_large: transport('the answer is larger than the limit'),
  too_many_redirects: transport('too many redirects'),
  client_error: application('HTTP 4xx'),
  server_error: application('HTTP 5xx'),
  status_unexpected: application('unexpected status'),
  assertion_failed: application('assertion failed'),
  latency_exceeded: application('slower than allowed'),
  cert_expiring: application('the certificate expires soon'),
  /** The job did not run, hangs, or cannot reach the coordinator: the same silence. */
  heartbeat_missed: application('the job did not report in time'),
  heartbeat_failed: application('the job reported a failure'),
  agent_overloaded: own('the agent was too busy to measure honestly'),
  agent_offline: own('the agent itself had no network'),
  job_expired: own('the job came too late to be run'),
  /** This agent cannot run such a check at all: no `ping`, for one. */
  unsupported: own('the agent cannot run this kind of check'),
  internal_error: own('a fault in the agent'),
  blocked_target: policy('the target is at an address that agents may not probe'),
} as const satisfies Record<string, ClassFacts>;

/** Retry policies use these classes; newer ones map to them through `countsAs`. */
export const FailureClassV1 = Type.Enum(Object.keys(FORMAT_1) as (keyof typeof FORMAT_1)[]);
export type FailureClassV1 = Static<typeof FailureClassV1>;

/** Classes added in format 2. `countsAs` is the format 1 fallback. */
const SINCE_FORMAT_2 = {
  job_late: {
    ...own('the job came too late to give the target its whole timeout'),
    countsAs: 'job_expired',
  },
  agent_dns_failed: { ...own('the agent’s own resolver does not work'), countsAs: 'agent_offline' },
  agent_route_failed: {
    ...own('the agent’s own IPv4 or IPv6 does not work'),
    countsAs: 'agent_offline',
  },
  /** For a check that expects its target to be down. */
  unexpectedly_up: {
    ...application('something answers where nothing may'),
    countsAs: 'assertion_failed',
  },
  /** Exit status 2 of a plugin. */
  plugin_critical: { ...application('the plugin reports CRITICAL'), countsAs: 'assertion_failed' },
  /** The plugin reported UNKNOWN or gave no result, which says nothing about the target. */
  plugin_unknown: { ...own('the plugin could not tell'), countsAs: 'unsupported' },
  /** Browsers that fetch or cache it still open the site; other clients fail. */
  tls_missing_intermediate: {
    ...transport('the server does not send its intermediate certificate'),
    countsAs: 'tls_cert_untrusted',
  },
  /** No token, so the target was not asked. Its other clients get none either. */
  oauth_unavailable: {
    ...transport('the identity provider is unavailable'),
    countsAs: 'connect_unreachable',
  },
  oauth_refused: {
    ...transport('the identity provider refuses the client'),
    countsAs: 'client_error',
  },
  /** Validating resolvers answer SERVFAIL. */
  dnssec_bogus: { ...resolver('DNSSEC validation fails'), countsAs: 'dns_failure' },
  dnssec_unsigned: { ...resolver('the name is not protected by DNSSEC'), countsAs: 'dns_failure' },
  /** An element did not appear, or a page did not load, although the browser had the time. */
  step_failed: { ...application('a step failed in the browser'), countsAs: 'assertion_failed' },
  /** It did not start, crashed, or reached a limit, which says nothing about what users get. */
  browser_failed: { ...own('the browser could not finish'), countsAs: 'internal_error' },
  vendor_outage: { ...application('the vendor reports an outage'), countsAs: 'assertion_failed' },
  members_down: { ...application('too many members are down'), countsAs: 'assertion_failed' },
  members_unknown: { ...own('the members do not decide it'), countsAs: 'unsupported' },
  login_refused: { ...application('the server refuses the login'), countsAs: 'client_error' },
  /** A database that is loading, a query that fails, a paused container, a clock that is not synchronised. */
  service_error: { ...application('the service reports a problem'), countsAs: 'server_error' },
  /** It says nothing about the vendor's service. */
  feed_unreadable: { ...turnedAway('the status page cannot be read'), countsAs: 'blocked_target' },
  /** A browser would pass the challenge, so the answer says nothing about what users get. */
  blocked: { ...turnedAway('a bot challenge blocks the check'), countsAs: 'blocked_target' },
  rate_limited: { ...turnedAway('the check is rate limited'), countsAs: 'blocked_target' },
} as const satisfies Record<string, ClassFacts & { readonly countsAs: FailureClassV1 }>;

/** Every class that this release produces. Newer agents may send others. */
export const FAILURE_CLASSES = { ...FORMAT_1, ...SINCE_FORMAT_2 };
export type FailureClass = keyof typeof FAILURE_CLASSES;
/** Schema of the classes that this release produces. */
export const FailureClass = Type.Enum(Object.keys(FAILURE_CLASSES) as FailureClass[]);

/** Maps a class to its format 1 equivalent. */
export function failureClassV1(name: string): FailureClassV1 {
  if (Object.hasOwn(FORMAT_1, name)) return name as FailureClassV1;
  if (Object.hasOwn(SINCE_FORMAT_2, name)) {
    return SINCE_FORMAT_2[name as keyof typeof SINCE_FORMAT_2].countsAs;
  }
  return 'internal_error';
}

/** Describes a class; an unknown one falls back to its name. */
export function failureWords(name: string): string {
  return Object.hasOwn(FAILURE_CLASSES, name)
    ? FAILURE_CLASSES[name as FailureClass].words
    : name.replaceAll('_', ' ');
}

/** Whether the target answered, but would not be measured. Neither it nor the agent is at fault. */
export function isTurnedAway(
  name: string | undefined,
): name is 'blocked' | 'rate_limited' | 'feed_unreadable' {
  return name === 'blocked' || name === 'rate_limited' || name === 'feed_unreadable';
}

const UNFIT: ReadonlySet<string | undefined> = new Set<FailureClass>([
  'agent_offline',
  'agent_overloaded',
  'job_expired',
  'job_late',
]);

/** Whether the agent abstained for a reason that has nothing to do with the check. */
export const isUnfit = (name: string | undefined): boolean => UNFIT.has(name);

/** Whose fault: only failures attributed to `target` or `resolver` count as `down`. */
export const Attribution = Type.Enum(['target', 'resolver', 'network', 'self']);
export type Attribution = Static<typeof Attribution>;

/** One bounded sentence: expected, actual, where. Never a secret, never a whole body. */
const Detail = Type.String({ maxLength: 500 });

/** In format 1 of signed results. */
export const FailureV1 = Strict({
  class: FailureClassV1,
  attribution: Attribution,
  detail: Detail,
});
export type FailureV1 = Static<typeof FailureV1>;

/** From format 2 on, readers accept unknown classes. */
export const Failure = Strict({ class: Code, attribution: Attribution, detail: Detail });
export type Failure = Static<typeof Failure>;

/** Transient failures, by the names that released agents know. */
export const RETRIED_BY_DEFAULT = (Object.keys(FAILURE_CLASSES) as FailureClass[])
  .filter((name) => FAILURE_CLASSES[name].transient && name === failureClassV1(name))
  .map(failureClassV1);

/** Classes that one fault produces by turns. Any other class is a kind of its own. */
const KINDS: ReadonlyMap<string, string> = new Map<FailureClass, string>([
  ['dns_nxdomain', 'dns'],
  ['dns_timeout', 'dns'],
  ['dns_failure', 'dns'],
  ['connect_refused', 'connection'],
  ['connect_reset', 'connection'],
  ['connect_unreachable', 'connection'],
  ['read_reset', 'connection'],
  ['connect_timeout', 'timeout'],
  ['read_timeout', 'timeout'],
]);

/** A failure of another kind is a new reason for an incident. */
export const failureKindOf = (name: string): string => KINDS.get(name) ?? name;

/** Whose fault a browser's failure is. Only what a user would have met too counts against the target. */
import type { FailureClass } from '@trustmonitor/protocol';
import { ProbeFailure, statusClass } from '../../failure.ts';
import { outcomeOf, TIMEOUTS } from '../../run.ts';
import type { BrowserReport } from '../../browser/messages.ts';
import type { Tunnels } from './tunnels.ts';

/** A step that ran out of time is excused if the machine lost more than this share of it. */
const LOST_SHARE = 1 / 3;

/** Chromium's errors, from net/base/net_error_list.h. */
const NET_ERRORS: readonly (readonly [RegExp, FailureClass])[] = [
  [/ERR_CERT_DATE_INVALID/, 'tls_cert_expired'],
  [/ERR_CERT_COMMON_NAME_INVALID/, 'tls_hostname_mismatch'],
  [/ERR_CERT_/, 'tls_cert_untrusted'],
  [/ERR_SSL_/, 'tls_handshake'],
  [/ERR_TOO_MANY_REDIRECTS/, 'too_many_redirects'],
  [/ERR_(?:CONNECTION_(?:RESET|CLOSED)|EMPTY_RESPONSE)/, 'read_reset'],
  [/ERR_(?:INSUFFICIENT_RESOURCES|OUT_OF_MEMORY|NETWORK_CHANGED|PROXY_)/, 'browser_failed'],
];

/** Without these a page may not work. */
const ESSENTIAL: ReadonlySet<string> = new Set(['document', 'script', 'xhr', 'fetch', 'websocket']);

/** `delayMs`: the time before the first step, in the queue and for starting the browser. */
export function judgeReport(
  report: BrowserReport,
  tunnels: Pick<Tunnels, 'failures' | 'exceeded'>,
  delayMs: number,
): ProbeFailure | null {
  const { failure, steps, lostMs } = report;
  if (failure === null) return null;
  const { kind, detail } = failure;
  if (kind === 'browser') return new ProbeFailure('browser_failed', detail);
  if (tunnels.exceeded !== null) return new ProbeFailure('browser_failed', tunnels.exceeded);
  const unreached = findUnreached(report, tunnels.failures);
  if (unreached !== null) return unreached;
  const { durationMs = 0, status = null } = steps.at(-1) ?? {};
  const lost = kind === 'checkTime' ? lostMs.all + delayMs : lostMs.last;
  // No faster machine would have made anything of the server's error page.
  const isServerError = status !== null && status >= 500;
  if (kind !== 'step' && !isServerError && lost > durationMs * LOST_SHARE) {
    const slow = `this machine is too slow: the browser lost ${Math.round(lost)} ms waiting for it`;
    return new ProbeFailure('agent_overloaded', `${detail}, but ${slow}`);
  }
  if (status !== null && status >= 400) {
    return new ProbeFailure(statusClass(status), `${detail}; the page has the status ${status}`);
  }
  const known = NET_ERRORS.find(([pattern]) => kind === 'step' && pattern.test(detail));
  const crash = report.log.errors.findLast((error) => error.kind === 'script');
  const hint = crash === undefined ? '' : `; script error: ${crash.text}`;
  return new ProbeFailure(known?.[1] ?? 'step_failed', detail + hint);
}

/** A connection that explains the failure: one that the agent could not make by its own fault, or the page's own. */
function findUnreached(
  { log, failure }: BrowserReport,
  failures: Tunnels['failures'],
): ProbeFailure | null {
  const failed = log.requests.flatMap(({ url, type, failure: error }) => {
    const why = error !== null && ESSENTIAL.has(type) ? failures.get(authorityOf(url)) : undefined;
    return why === undefined ? [] : [{ url, type, why }];
  });
  const isOwn = ({ failureClass, attribution }: ProbeFailure): boolean =>
    outcomeOf({ class: failureClass, attribution, detail: '' }) === 'abstain';
  const isOfPage = failure?.detail.includes('ERR_SOCKS_') === true;
  const found =
    failed.find(({ why }) => isOwn(why)) ??
    failed.findLast(({ type }) => isOfPage && type === 'document');
  if (found === undefined) return null;
  const { failureClass, message, attribution } = found.why;
  // A vote of these classes must have waited for the check's whole timeout.
  const name = TIMEOUTS.has(failureClass) ? 'step_failed' : failureClass;
  return new ProbeFailure(name, `${authorityOf(found.url)}: ${message}`, attribution);
}

export function authorityOf(url: string): string {
  if (!URL.canParse(url)) return '';
  const { hostname, port, protocol } = new URL(url);
  return `${hostname}:${port || (protocol === 'https:' || protocol === 'wss:' ? 443 : 80)}`;
}

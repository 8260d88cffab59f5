/**
 * Tells a proxy's own answers from the target's, and whose failure they are. If the proxy cannot reach the target,
 * the target is down. If it refuses the request or fails itself, the agent abstains. An answer that can mean
 * either is an `AmbiguousAnswer`, which `proxy.ts` settles by asking again.
 */
import type { FailureClass, HttpProxy } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import type { ResponseHead } from './response-head.ts';

/** Squid's errors about the server that it asked (`err_type` in its source). */
const SQUID_TARGET =
  /^ERR_(?:CONNECT_FAIL|SECURE_CONNECT_FAIL|READ_ERROR|READ_TIMEOUT|WRITE_ERROR|ZERO_SIZE_OBJECT|INVALID_RESP)\b/;
/**
 * With Linux's EAFNOSUPPORT, EADDRNOTAVAIL, ENETDOWN and ENETUNREACH, the packet never left the proxy. But Squid tries
 * every address of a name and reports only the last error, so the others may have failed at the target.
 */
const SQUID_NO_ROUTE = / (?:97|99|100|101)$/;
/** Squid has nowhere to send the request: the name does not exist, or its own parent or name server is dead. */
const SQUID_NO_DESTINATION = /^ERR_READ_ERROR 0$|^ERR_CANNOT_FORWARD\b/;
/** The name does not exist, or Squid's name server fails. */
const SQUID_UNRESOLVED = /^ERR_DNS_FAIL\b/;

/** tinyproxy's errors about the server that it asked (`reqs.c` in its source). */
const TINYPROXY_TARGET = ['Unable to connect', 'Could not retrieve all the headers'];

/** An answer that the agent tries to settle by asking for the target's addresses. */
export class AmbiguousAnswer extends ProbeFailure {
  /** Whether the proxy had found the target's addresses. */
  readonly hasResolved: boolean;
  /** Whether it counts against the target if the addresses cannot be asked for. The agent's control then tests the proxy. */
  readonly isLikelyTargets: boolean;

  constructor(failureClass: FailureClass, detail: string, squid: string) {
    super(failureClass, detail, 'network');
    this.hasResolved = SQUID_NO_ROUTE.test(squid);
    this.isLikelyTargets = !SQUID_NO_DESTINATION.test(squid);
  }
}

/** The proxy's rules or its login forbid the request. */
export class Denial extends ProbeFailure {}

function notTargets(head: ResponseHead, failureClass: FailureClass, detail: string): ProbeFailure {
  const squid = head.headers.get('x-squid-error') ?? '';
  if (isAmbiguous(squid)) return new AmbiguousAnswer(failureClass, detail, squid);
  return new ([403, 407].includes(head.status) ? Denial : ProbeFailure)(
    failureClass,
    detail,
    'network',
  );
}

const isAmbiguous = (squid: string): boolean =>
  [SQUID_NO_ROUTE, SQUID_NO_DESTINATION, SQUID_UNRESOLVED].some((one) => one.test(squid));

/** Every answer to CONNECT is the proxy's. Null if the tunnel is open. */
export function findTunnelFailure(
  { url }: HttpProxy,
  authority: string,
  head: ResponseHead,
): ProbeFailure | null {
  if (head.status < 300) return null;
  const detail = `the proxy ${url} answered CONNECT ${authority} with ${describe(head)}`;
  if (blamesTarget(head)) return new ProbeFailure('connect_unreachable', detail, 'target');
  return notTargets(head, 'connect_unreachable', detail);
}

/** For a request without a tunnel. Null if the answer may be the target's. */
export function findForwardingFailure({ url }: HttpProxy, head: ResponseHead): ProbeFailure | null {
  if (!isFromProxy(head)) return null;
  const detail = `the proxy ${url} answered with ${describe(head)}`;
  if (blamesTarget(head)) return new ProbeFailure('connect_unreachable', detail);
  return notTargets(head, head.status < 500 ? 'client_error' : 'server_error', detail);
}

/** Only a proxy sends 407 (RFC 9110 section 15.5.8). What it passes on has one more entry in `Via` than its own pages. */
function isFromProxy({ status, headers }: ResponseHead): boolean {
  if (status < 400) return false;
  const via = headers.get('via');
  if (status === 407 || (isTinyproxy(headers) && via === undefined)) return true;
  return headers.has('x-squid-error') && via?.includes(',') !== true;
}

function blamesTarget({ status, reason, headers }: ResponseHead): boolean {
  const squid = headers.get('x-squid-error');
  if (squid !== undefined) return SQUID_TARGET.test(squid) && !isAmbiguous(squid);
  if (isTinyproxy(headers)) return TINYPROXY_TARGET.includes(reason ?? '');
  return status >= 502 && status <= 504;
}

const isTinyproxy = (headers: ResponseHead['headers']): boolean =>
  /^tinyproxy\b/i.test(headers.get('server') ?? '');

function describe({ status, reason = '', headers }: ResponseHead): string {
  const words = (headers.get('x-squid-error') ?? reason).slice(0, 60);
  const advice = status === 401 || status === 407 ? ': check its username and password' : '';
  return `status ${status}${words === '' ? '' : ` (${words})`}${advice}`;
}

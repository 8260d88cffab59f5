/** Reads from an outage's votes how it fails, and where. `relate` compares these signs. */
import { isIP } from 'node:net';
import type { Sign } from '@trustmonitor/alerting';
import { registeredDomain } from '@trustmonitor/probes';
import {
  failureSeen,
  lastOriginOf,
  serviceEndpointsOf,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import ipaddr from 'ipaddr.js';

const OF_NAME = /^dns(?:sec)?_/;
const OF_CERTIFICATE = /^(?:tls_cert_|tls_hostname_|tls_missing_|cert_)/;
/** These say that a machine cannot be reached, whichever port is asked. */
const OF_MACHINE = /^connect_(?:timeout|unreachable)$/;
/** For these, the class and the status say it all. For others, such as an assertion, the detail must agree too. */
const PLAIN = /^(?:dns|connect_|tls_|cert_|read_|server_error|client_error|latency_)/;
/** A server in trouble shows these in turn, and to each of its sites another. */
const HANGS = /^(?:read|connect)_timeout$/;
const GATEWAY_ERRORS: readonly unknown[] = [502, 503, 504];

/** `onlyFrom`: the regions that fail, if the others do not. */
export function readSigns(
  check: CheckDefinition,
  votes: readonly Result[],
  onlyFrom: readonly string[],
): Sign[] {
  const signs = votes.flatMap((vote): Sign[] => {
    const seen = vote.outcome === 'down' ? failureSeen(vote) : null;
    if (seen === null) return [];
    const failure = `${seen.class} ${PLAIN.test(seen.class) ? (vote.response?.status ?? '') : seen.detail}`;
    const regional: Sign[] = onlyFrom.includes(vote.region)
      ? [{ reason: 'regions', place: onlyFrom.toSorted().join(', '), failure }]
      : [];
    return [...locate(check, vote, seen.class, failure), ...regional];
  });
  return [...new Map(signs.map((sign) => [JSON.stringify(sign), sign])).values()];
}

function locate(
  check: CheckDefinition,
  vote: Result,
  failureClass: string,
  failure: string,
): Sign[] {
  const { host, port } = findEndpoint(check, vote);
  if (OF_NAME.test(failureClass))
    return host === undefined ? [] : [{ reason: 'zone', place: findZone(host), failure }];
  const [leaf] = vote.response?.certificates ?? [];
  if (OF_CERTIFICATE.test(failureClass) && leaf !== undefined)
    return [{ reason: 'certificate', place: leaf.sha256, failure }];
  const address = vote.response?.address ?? '';
  if (isIP(address) === 0) return [];
  // A private address may be another machine in each region.
  const network = ipaddr.process(address).range() === 'unicast' ? '' : vote.region;
  const service = OF_MACHINE.test(failureClass) ? '' : (port ?? '');
  const isUnserved = HANGS.test(failureClass) || GATEWAY_ERRORS.includes(vote.response?.status);
  // The previous release knows only the first.
  return [`${failure} ${service}`, ...(isUnserved ? [`unserved ${port ?? ''}`] : [])].map(
    (how) => ({
      reason: 'address',
      place: address,
      failure: `${how} ${network}`,
    }),
  );
}

function findEndpoint(
  check: CheckDefinition,
  vote: Result,
): { host?: string; port?: string | number | null } {
  const origin = lastOriginOf(check, vote);
  if (origin !== null && URL.canParse(origin)) {
    const { hostname, port, protocol } = new URL(origin);
    return { host: hostname, port: port || (protocol.endsWith('s:') ? 443 : 80) };
  }
  return 'host' in check ? check : (serviceEndpointsOf(check)[0] ?? {});
}

/** A private name has no registered domain, so its parent stands for its zone. */
const findZone = (host: string): string =>
  registeredDomain(host) ??
  host
    .toLowerCase()
    .replace(/\.$/, '')
    .replace(/^[^.]+\.(?=.+\.)/, '');

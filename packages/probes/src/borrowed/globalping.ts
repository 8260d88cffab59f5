/**
 * Runs a check on Globalping's probes. Anybody can read a measurement with its request, so a check with a secret or a
 * body is never sent, and neither is a private host. The probes share each measurement as long as their requests agree.
 */
import { isIP } from 'node:net';
import type {
  CheckDefinition,
  DnsCheck,
  HttpCheck,
  IcmpCheck,
  OwnView,
  TcpCheck,
  Judged,
} from '@trustmonitor/protocol';
import { Value } from 'typebox/value';
import { refuseErrors } from '../checks/dns.ts';
import { messageOf, ProbeFailure } from '../failure.ts';
import type { Guard } from '../guard.ts';
import type { Hop } from '../http/request.ts';
import { canonicalHost, hostAndPort, questionName, splitPort } from '../net/host-name.ts';
import type { Attempt } from '../probe.ts';
import type { Run } from '../run.ts';
import {
  DnsTest,
  HttpTest,
  PingTest,
  ProbeTest,
  finished,
  type Measurement,
  type MeasurementRequest,
} from './globalping-tests.ts';
import { followHops, headersToSend, requirePlainHttp, type HopAnswer } from './hops.ts';
import { cannotTell, probeNarrowly, requireOnly, requirePlainCheck, type Sight } from './narrow.ts';
import { whyPrivate } from './public-target.ts';

/** With the own region they make three voting groups. Each costs one test of the allowance. */
export const RELAYED_PROBES = 2;
const LOCATIONS = [{ tags: ['datacenter-network'], limit: RELAYED_PROBES }];

const MAX_MEASUREMENTS = 5;
const [SHORTEST_S, LONGEST_S] = [5, 30];
const MAX_PACKETS = 16;
/** Probes cut headers and bodies at 10,000 characters, and do not say which. */
const CUT_NEAR_CHARS = 9_000;

export interface Measure extends Judged {
  /** Resolves with the finished measurement. Rejects with the reason why there is none. */
  measure(request: MeasurementRequest): Promise<Measurement>;
  /** Allows the hosts that may be named in public. */
  readonly guard: Guard;
}

export interface RelayedAttempt {
  readonly attempt: Attempt;
  /** The probe, and the last measurement that it took part in; null if there was none. */
  readonly from: (ProbeTest['probe'] & { readonly measurement: string }) | null;
}

type Test = Omit<MeasurementRequest, 'locations' | 'timeout'>;
type Ask = (test: Test) => Promise<ProbeTest>;

export function askGlobalping(
  check: CheckDefinition,
  own: OwnView,
  service: Measure,
): Promise<RelayedAttempt[]> {
  const share = sharedMeasurements(check, service);
  // The probes keep the time: see `countsTimeouts`.
  const context = {
    deadlineAt: Infinity,
    signal: new AbortController().signal,
    guard: service.guard,
    lenient: service.lenient,
  };
  const askProbe = async (_: unknown, index: number): Promise<RelayedAttempt> => {
    let from: RelayedAttempt['from'] = null;
    const ask: Ask = async (test) => {
      const { id, results } = await share(test, from === null);
      const result = results[index];
      if (!Value.Check(ProbeTest, result)) throw cannotTell('it has no further probe');
      const { asn, city, network } = result.probe;
      from = { asn, city, network, measurement: id };
      return result;
    };
    const attempt = await probeNarrowly(check, context, own, (run) => look(run, check, own, ask));
    return { attempt, from };
  };
  return Promise.all(Array.from({ length: RELAYED_PROBES }, askProbe));
}

function sharedMeasurements({ timeoutMs }: CheckDefinition, service: Measure) {
  const timeout = Math.min(Math.max(Math.ceil(timeoutMs / 1_000), SHORTEST_S), LONGEST_S);
  const made = new Map<string, Promise<Measurement>>();
  const create = async (test: Test, first?: Promise<Measurement>): Promise<Measurement> => {
    const refusal = whyPrivate(test.target, [], service.guard);
    if (refusal !== null) throw new Error(`the target is private: ${refusal}`);
    return service.measure({ ...test, timeout, locations: (await first)?.id ?? LOCATIONS });
  };
  return (test: Test, isFirst: boolean): Promise<Measurement> => {
    const key = isFirst ? '' : JSON.stringify(test);
    if (!made.has(key) && made.size === MAX_MEASUREMENTS) {
      throw cannotTell('following so many redirects would cost too much of the allowance');
    }
    const measurement = made.getOrInsertComputed(key, () => create(test, made.get('')));
    return measurement.catch((error: unknown) => {
      throw cannotTell(messageOf(error));
    });
  };
}

/** This place's own registry of probes: it has a narrower one for some types, and abstains on all others. */
function look(run: Run, check: CheckDefinition, own: OwnView, ask: Ask): Promise<Sight> {
  if (JSON.stringify(check).includes('"secretRef":')) {
    throw cannotTell('the check has a secret, and measurements are public');
  }
  requirePlainCheck(check);
  if (check.type === 'http') return request(run, check, own, ask);
  if (check.type === 'icmp' || check.type === 'tcp') return ping(run, check, ask);
  if (check.type === 'dns') return query(run, check, ask);
  throw cannotTell(`it cannot run checks of type ${check.type}`);
}

const waitsLongEnough = ({ timeoutMs }: CheckDefinition): boolean => timeoutMs <= LONGEST_S * 1_000;

/** The service refuses a version beside an address. */
const versionFor = (host: string, family: string | undefined): { ipVersion?: 6 } =>
  family === 'ipv6' && isIP(host) === 0 ? { ipVersion: 6 } : {};

function request(run: Run, check: HttpCheck, own: OwnView, ask: Ask): Promise<Sight> {
  requirePlainHttp(check);
  const { method, body, headers } = check.http;
  if (body !== null) throw cannotTell('the check has a body, and measurements are public');
  if (!['GET', 'HEAD', 'OPTIONS'].includes(method)) throw cannotTell(`it cannot send ${method}`);
  if (Object.keys(headers).some((name) => name.toLowerCase() === 'user-agent')) {
    throw cannotTell('it cannot send a `user-agent` header');
  }
  // A probe waits for the end of a stream, which an agent does not.
  const blame = {
    source: 'target',
    countsTimeouts: waitsLongEnough(check) && !own.isStream,
  } as const;
  let spentMs = 0;
  return followHops(run, check, own, async (hop) => {
    const result = finished(await ask(httpTest(hop, check)), HttpTest, blame);
    spentMs += result.timings.total ?? 0;
    if (spentMs > check.timeoutMs) throw cannotTell(`the answer took ${spentMs} ms`);
    if (check.http.tls.verify && result.tls?.authorized === false) {
      throw new ProbeFailure('tls_cert_untrusted', result.tls.error ?? 'it is not authorized');
    }
    return answerOf(result);
  });
}

function httpTest(hop: Hop, { http }: HttpCheck): Test {
  const { url, method } = hop;
  if (hop.headers.has('authorization')) throw cannotTell('the request has credentials');
  const { host, port } = hostAndPort(url);
  const { 'user-agent': _agent, ...headers } = headersToSend(hop);
  const path = { path: url.pathname, ...(url.search.length > 1 && { query: url.search.slice(1) }) };
  return {
    type: 'http',
    target: host,
    measurementOptions: {
      protocol: url.protocol === 'https:' ? 'HTTPS' : 'HTTP',
      port,
      request: { method, ...path, headers },
      ...versionFor(host, http.ipFamily),
    },
  };
}

function answerOf(result: ReturnType<typeof finished<typeof HttpTest>>): HopAnswer {
  const { statusCode: status, headers, rawHeaders, truncated } = result;
  const text = result.rawBody ?? '';
  if (truncated && (text.length < CUT_NEAR_CHARS || (rawHeaders ?? '').length > CUT_NEAR_CHARS)) {
    throw cannotTell('the headers are longer than Globalping passes on');
  }
  const joined = Object.entries(headers).map(
    ([name, value]) => [name.toLowerCase(), [value].flat().join(', ')] as const,
  );
  const cookies = [headers['set-cookie'] ?? []].flat();
  // Probes read every body as UTF-8, and decode only some encodings.
  const isDecoded = /^(?:(?:x-)?gzip|br|deflate|identity)$/i.test(
    String(headers['content-encoding'] ?? 'identity'),
  );
  return {
    head: { version: '1.1', status, headers: new Map(joined), cookies },
    body: text.includes('\ufffd') || !isDecoded ? 'garbled' : truncated ? 'start' : 'whole',
    read: (add) => Promise.resolve(void add(Buffer.from(text))),
  };
}

async function ping(run: Run, check: IcmpCheck | TcpCheck, ask: Ask): Promise<Sight> {
  const target = canonicalHost(check.host);
  const measurementOptions =
    check.type === 'icmp'
      ? {
          packets: Math.min(check.icmp.count, MAX_PACKETS),
          ...versionFor(target, check.icmp.ipFamily),
        }
      : {
          packets: 2,
          protocol: 'TCP',
          port: check.port,
          ...versionFor(target, check.tcp.ipFamily),
        };
  const blame = { source: 'target', countsTimeouts: waitsLongEnough(check) } as const;
  const test = await ask({ type: 'ping', target, measurementOptions });
  const { total, rcv } = finished(test, PingTest, blame).stats;
  if (rcv === 0)
    throw new ProbeFailure('connect_unreachable', `none of ${total} packets was answered`);
  run.answer.lossPercent = Math.round(((total - rcv) / total) * 100);
  const talks = check.type === 'tcp' && (check.tcp.script.length > 0 || check.tcp.implicitTls);
  return {
    sees: ({ subject }) => subject === 'loss',
    missed: talks ? 'more than the connection' : undefined,
  };
}

async function query(run: Run, check: DnsCheck, ask: Ask): Promise<Sight> {
  const { dns } = check;
  const { recordType: type } = dns;
  requireOnly(dns, ['server', 'recordType', 'transport'], 'dns.');
  if (type === 'CAA' || (type === 'PTR' && isIP(check.host) === 0)) {
    throw cannotTell(`it cannot ask for these ${type} records`);
  }
  const server = dns.server === null ? null : splitPort(dns.server);
  const test = await ask({
    type: 'dns',
    target: type === 'PTR' ? check.host : questionName(check.host, type),
    measurementOptions: {
      query: { type },
      protocol: dns.transport === 'tcp' ? 'TCP' : 'UDP',
      ...(server && { resolver: server.address, port: server.port }),
    },
  });
  // A probe's own resolver says nothing about the name when it fails.
  const source = server === null ? 'target' : 'resolver';
  const result = finished(test, DnsTest, { source, countsTimeouts: waitsLongEnough(check) });
  const values = result.answers.filter((one) => one.type === type).map(({ value }) => value);
  const answers = values.map(type === 'TXT' ? unquoted : withoutRootDots).toSorted();
  run.answer.dns = { rcode: result.statusCodeName, answers };
  refuseErrors(run, check);
  // Probes pass on the output of `dig`, with its escapes and without repeated spaces.
  const isExact = (expected: string): boolean =>
    !values.some((value) => value.includes('\\')) && !/\s\s/.test(expected);
  return {
    sees: (assertion) =>
      assertion.subject === 'dns.answers'
        ? isExact(assertion.value)
        : assertion.subject.startsWith('dns.'),
  };
}

const unquoted = (text: string): string => text.replace(/^"|"$/g, '').replaceAll('" "', '');
const withoutRootDots = (text: string): string => text.replace(/(?<=\S)\.(?=\s|$)/g, '');

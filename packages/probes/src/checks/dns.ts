/** `dns`: one query, answered by the first name server that can. */
import { randomInt } from 'node:crypto';
import { getServers } from 'node:dns';
import { isIP } from 'node:net';
import type { DnsCheck } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, ProbeFailure, toProbeFailure } from '../failure.ts';
import { answersOf, rcodeOf } from '../dns/format-answers.ts';
import { questionName, splitPort } from '../net/host-name.ts';
import { askNameServer, type NameServer, type Question, type Reply } from '../net/name-server.ts';
import { type Candidates, Race } from '../net/race.ts';
import { resolveTarget } from '../net/resolve.ts';
import { domainNameServers } from '../net/system-names.ts';
import type { LookupOutcome, Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { noteLookup } from '../net/look-up.ts';

const MAX_ANSWERS = 32;
const MAX_ANSWER_CHARS = 512;
/** Delay before also trying the next server, as resolvers do (c-ares: 2 s; glibc: 5 s). */
const NEXT_SERVER_MS = 2_000;
const OUTCOMES: Readonly<Record<string, LookupOutcome>> = {
  NOERROR: 'found',
  NXDOMAIN: 'absent',
  REFUSED: 'refused',
};

export const probeDns: Probe<DnsCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const { recordType: type } = check.dns;
    const name = questionName(check.host, type);
    const servers = await serversFor(run, check);
    const startedAt = performance.now();
    const isOwn = check.dns.server === null;
    const isSentOnce = isOwn && run.context.resolverWatch?.isFailing === true;
    const answered = await query(run, check, servers, {
      id: randomInt(65_536),
      name,
      type,
      isSentOnce,
    });
    run.mark('processingUs', startedAt);
    record(run, check, answered);
    const { rcode = '', answers = [] } = run.answer.dns ?? {};
    if (isOwn) noteLookup(run, name, OUTCOMES[rcode] ?? 'error', startedAt, answers[0]);
    refuseErrors(run, check);
  });

/** The part of a check that says what to ask whom. */
type Query = Pick<DnsCheck, 'host' | 'dns' | 'assertions'>;

export async function serversFor(run: Run, check: Query): Promise<Candidates<NameServer>> {
  const { server } = check.dns;
  return server === null ? localServers(run, check) : namedServer(run, check, server);
}

/** The agent's own resolvers need not pass the guard. */
async function localServers(run: Run, { host, dns }: Query): Promise<Candidates<NameServer>> {
  const { ipFamily = 'any' } = dns;
  const servers =
    run.context.resolver?.servers ?? (await domainNameServers(questionName(host, dns.recordType)));
  const all = (servers ?? getServers()).map(splitPort);
  const known = all.filter(({ address }) => ipFamily === 'any' || ipFamily === familyOf(address));
  if (known.length === 0) {
    const which = ipFamily === 'any' ? 'no name server' : `no name server with ${ipFamily}`;
    throw new ProbeFailure('dns_failure', `this agent has ${which}`, 'network');
  }
  run.seen.addresses = known.map(({ address }) => address).slice(0, 16);
  return { known, later: null };
}

/** A server named by the monitor must pass the guard. */
async function namedServer(
  run: Run,
  { dns }: Query,
  server: string,
): Promise<Candidates<NameServer>> {
  const { address: host, port } = splitPort(server);
  const { known, later } = await resolveTarget(run, host, dns.ipFamily ?? 'any');
  const withPort = (addresses: readonly string[]): NameServer[] =>
    addresses.map((address) => ({ address, port }));
  return { known: withPort(known), later: later?.then(withPort) ?? null };
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}

export interface Answered {
  readonly reply: Reply;
  readonly from: NameServer;
}

/** An error response, reported if no other server does better. */
class ErrorResponse extends ProbeFailure {
  readonly answered: Answered;

  constructor(answered: Answered) {
    super('dns_failure', `the name server answered ${rcodeOf(answered.reply.packet)}`);
    this.answered = answered;
  }
}

/** Response codes after which resolvers try the next server. */
const RETRY_RCODES: ReadonlySet<string> = new Set(['SERVFAIL', 'REFUSED', 'NOTIMP', 'FORMERR']);

export async function query(
  run: Run,
  { dns }: Query,
  servers: Candidates<NameServer>,
  question: Question,
): Promise<Answered> {
  const race = new Race<NameServer, Answered>(run, {
    ...servers,
    stage: 'resolve',
    delayMs: NEXT_SERVER_MS,
    begin(server, done, fail) {
      run.tries(server.address);
      const controller = new AbortController();
      askNameServer(server, question, dns.transport, controller.signal).then(
        (reply) => {
          const answered = { reply, from: server };
          if (RETRY_RCODES.has(rcodeOf(reply.packet))) fail(new ErrorResponse(answered));
          else done(answered);
        },
        (error: unknown) => fail(toProbeFailure(error)),
      );
      return () => controller.abort();
    },
  });
  try {
    return await race.start();
  } catch (error) {
    const response = race.failed
      .map(({ failure }) => failure)
      .find((one) => one instanceof ErrorResponse);
    if (response !== undefined) return response.answered;
    throw dns.server === null ? asLocalFailure(error) : error;
  }
}

/** If the local resolver is down, that says nothing about the name. */
function asLocalFailure(error: unknown): unknown {
  const isRefused = error instanceof ProbeFailure && error.attribution === 'target';
  return isRefused
    ? new ProbeFailure('dns_failure', `no name server of this agent: ${error.message}`, 'network')
    : error;
}

export function record(run: Run, check: Query, { reply, from }: Answered): void {
  const { packet, transport, hasEdns } = reply;
  const rcode = rcodeOf(packet);
  const answers = answersOf(packet, check.dns.recordType);
  const host = check.dns.server === null ? from.address : splitPort(check.dns.server).address;
  run.tries(from.address);
  run.answer.dns = { rcode, answers };
  run.seen.dns = {
    server: `${host}:${from.port}`,
    transport,
    rcode,
    authoritative: packet.flag_aa,
    answers: answers.slice(0, MAX_ANSWERS).map((answer) => excerpt(answer, MAX_ANSWER_CHARS)),
  };
  if (!hasEdns && check.dns.server !== null) {
    run.warn('dns_without_edns', `${from.address} does not understand EDNS (RFC 6891)`);
  }
}

/** Unless assertions say otherwise, the name must exist and have records of the type. */
export function refuseErrors(run: Run, check: Query): void {
  const subjects = new Set(check.assertions.map(({ subject }) => subject));
  const { rcode, answers } = run.answer.dns ?? { rcode: 'NOERROR', answers: [] };
  const { host } = check;
  if (rcode !== 'NOERROR') {
    if (subjects.has('dns.rcode')) return;
    throw rcode === 'NXDOMAIN'
      ? new ProbeFailure('dns_nxdomain', `${host} does not exist`)
      : new ProbeFailure('dns_failure', `the name server answered ${rcode} about ${host}`);
  }
  const assertsOnAnswers =
    subjects.has('dns.answers') || subjects.has('dns.count') || subjects.has('dns.rcode');
  if (answers.length === 0 && !assertsOnAnswers) {
    throw new ProbeFailure('dns_failure', `${host} has no ${check.dns.recordType} records`);
  }
}

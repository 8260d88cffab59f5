/**
 * One query to the recursive name servers.
 *
 * The next server is asked when one fails or is silent for a second. Earlier queries stay open, so
 * the answer of a slow server counts whenever it comes. Node's resolver drops such answers.
 */
import { randomInt } from 'node:crypto';
import { isIP } from 'node:net';
import type { Answer } from 'dns-packet';
import { ProbeFailure, toProbeFailure } from '../failure.ts';
import { rcodeOf } from '../dns/format-answers.ts';
import type { LookupOutcome } from '../probe.ts';
import { splitPort } from './host-name.ts';
import { askNameServer, type Question } from './name-server.ts';

const NEXT_SERVER_AFTER_MS = 1_000;

type NameAndType = Pick<Question, 'name' | 'type' | 'isSentOnce'>;

/** The name exists, but has no address of the family. */
export class NoAddress extends ProbeFailure {}
/** A resolver refuses by its own policy, such as a rate limit. It reports a zone's refusal as SERVFAIL. */
class Refusal extends ProbeFailure {}

export function classifyLookup(error: unknown): Exclude<LookupOutcome, 'found'> {
  const { failureClass, attribution } = toProbeFailure(error);
  if (error instanceof Refusal) return 'refused';
  if (error instanceof NoAddress || failureClass === 'dns_nxdomain') return 'absent';
  return failureClass === 'dns_timeout' || attribution === 'network' ? 'silent' : 'error';
}

/** Empty if the name has no such address. */
export async function askResolvers(
  servers: readonly string[],
  question: NameAndType & { readonly type: 'A' | 'AAAA' },
  signal: AbortSignal,
): Promise<string[]> {
  const records = await askForRecords(servers, question, signal);
  // A recursive server has followed the aliases, and lists their addresses beside them.
  return records.flatMap((record) =>
    record.type === question.type && isIP(record.data) !== 0 ? [record.data] : [],
  );
}

/** Rejects with a `ProbeFailure`, also on `signal`. */
export function askForRecords(
  servers: readonly string[],
  question: NameAndType,
  signal: AbortSignal,
): Promise<Answer[]> {
  let timer: NodeJS.Timeout | undefined;
  const answered = new Promise<Answer[]>((done, fail) => {
    const failures: ProbeFailure[] = [];
    let asked = 0;
    let isOver = false;
    const end = (settle: () => void): void => {
      isOver = true;
      settle();
    };
    const onFailure = (error: unknown): void => {
      const failure = toProbeFailure(error);
      failures.push(failure);
      if (failure.failureClass === 'dns_nxdomain') end(() => fail(failure));
      else if (failures.length < servers.length) askNext();
      else fail(failures.find(({ attribution }) => attribution === 'resolver') ?? failure);
    };
    const askNext = (): void => {
      const server = servers[asked];
      if (server === undefined || isOver || signal.aborted) return;
      asked += 1;
      clearTimeout(timer);
      if (asked < servers.length) timer = setTimeout(askNext, NEXT_SERVER_AFTER_MS);
      askOne(server, question, signal).then((found) => end(() => done(found)), onFailure);
    };
    signal.addEventListener('abort', () => {
      // Every attempt ends with an abort, and an unused error would cost a stack trace.
      if (isOver) return;
      fail(new ProbeFailure('dns_timeout', `no name server answered about ${question.name}`));
    });
    if (servers.length === 0) fail(unreachable());
    askNext();
  });
  return answered.finally(() => clearTimeout(timer));
}

async function askOne(server: string, asked: NameAndType, signal: AbortSignal): Promise<Answer[]> {
  const { name } = asked;
  const question = { id: randomInt(65_536), ...asked };
  const { packet } = await askNameServer(splitPort(server), question, 'auto', signal).catch(
    (error: unknown) => {
      throw asLookupFailure(toProbeFailure(error), name);
    },
  );
  const rcode = rcodeOf(packet);
  if (rcode === 'NXDOMAIN') throw new ProbeFailure('dns_nxdomain', `${name} does not exist`);
  if (rcode !== 'NOERROR') {
    const Failure = rcode === 'REFUSED' ? Refusal : ProbeFailure;
    throw new Failure('dns_failure', `the name server answered ${rcode} about ${name}`);
  }
  return packet.answers ?? [];
}

function asLookupFailure(failure: ProbeFailure, name: string): ProbeFailure {
  if (failure.attribution === 'self') return failure;
  if (failure.failureClass !== 'protocol_error') return unreachable();
  return new ProbeFailure('dns_failure', `the name server's answer about ${name} is malformed`);
}

/** If the local resolver is down, that says nothing about the name. */
const unreachable = (): ProbeFailure =>
  new ProbeFailure('dns_failure', 'this agent cannot reach its name servers', 'network');

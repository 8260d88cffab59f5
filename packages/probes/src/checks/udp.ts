/** `udp`: one datagram, sent again until the expected reply comes. */
import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { UdpCheck } from '@trustmonitor/protocol';
import { matches } from '../engines.ts';
import { attempt } from '../attempt.ts';
import { codeOf, isReadFailure, ProbeFailure, socketFailure } from '../failure.ts';
import { inHex, parseHex, quoted, wrongReply } from '../net/conversation.ts';
import { Race } from '../net/race.ts';
import { resolveTarget } from '../net/resolve.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { reveal } from '../reveal.ts';

/** UDP loses packets silently. */
const RESEND_AFTER_MS = 1_000;
const NEXT_ADDRESS_MS = 1_000;
/** With `reply: optional`, the time that a "port unreachable" has to arrive. */
const REFUSAL_WAIT_MS = 1_000;
/** The expectation is evaluated for every datagram, so their number is limited. */
const MAX_DATAGRAMS = 256;

export const probeUdp: Probe<UdpCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const addresses = await resolveTarget(run, check.host, check.udp.ipFamily);
    const exchange = new Exchange(run, check);
    const race = new Race<string, Buffer | null>(run, {
      ...addresses,
      stage: 'exchange',
      delayMs: NEXT_ADDRESS_MS,
      begin: (address, done, fail) => exchange.begin(address, done, fail),
    });
    const sentAt = performance.now();
    const reply = await race.start().catch((error: unknown) => {
      throw exchange.explained(error);
    });
    if (race.winner !== null) run.tries(race.winner);
    // Waiting for a refusal that never comes is not the target's latency.
    if (reply === null) run.exclude(sentAt);
    else run.mark('processingUs', sentAt);
    record(run, reply ?? Buffer.alloc(0));
  });

class Exchange {
  private readonly run: Run;
  private readonly check: UdpCheck;
  private readonly datagram: Buffer;
  private received = 0;
  private unexpected: Buffer | null = null;

  constructor(run: Run, check: UdpCheck) {
    const { send = '', sendHex } = check.udp;
    this.run = run;
    this.check = check;
    this.datagram = sendHex ? parseHex(sendHex) : Buffer.from(reveal(send, run.secrets));
  }

  /** Null stands for silence where that is enough. Returns a function that closes the socket. */
  begin(
    address: string,
    done: (reply: Buffer | null) => void,
    fail: (failure: ProbeFailure) => void,
  ): () => void {
    const { run, check, datagram } = this;
    run.tries(address);
    const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
    let timer: NodeJS.Timeout | undefined;
    let isOpen = true;
    const close = (): void => {
      clearInterval(timer);
      if (isOpen) socket.close();
      isOpen = false;
    };
    const end = (failure: ProbeFailure): void => {
      close();
      fail(failure);
    };
    const send = (): void => socket.send(datagram, (error) => error && end(failureOf(error)));
    run.onClose(close);
    socket.on('error', (error) => end(failureOf(error)));
    socket.on('message', (reply) => {
      if (this.accepts(reply)) done(reply);
      else if (this.received >= MAX_DATAGRAMS) end(this.wrong(reply));
    });
    // A connected socket receives only from this peer, and reports "port unreachable".
    socket.once('connect', () => {
      send();
      const waitMs = Math.min(REFUSAL_WAIT_MS, run.remainingMs() / 2);
      timer =
        check.udp.reply === 'required'
          ? setInterval(send, RESEND_AFTER_MS)
          : // Timers run before sockets, so let a busy process first read the refusal.
            setTimeout(() => setImmediate(done, null), waitMs);
    });
    socket.connect(check.port, address);
    return close;
  }

  private accepts(reply: Buffer): boolean {
    const { expect, expectHex } = this.check.udp;
    this.received += 1;
    this.unexpected = reply;
    if (expectHex !== undefined) return reply.includes(parseHex(expectHex));
    return expect === undefined || matches(expect, reply.toString());
  }

  /** A timeout after other replies is a wrong reply, not a missing one. */
  explained(error: unknown): unknown {
    if (!isReadFailure(error)) return error;
    if (this.unexpected !== null) return this.wrong(this.unexpected);
    return new ProbeFailure('read_timeout', 'no reply to the datagram before the deadline');
  }

  private wrong(reply: Buffer): ProbeFailure {
    const { expect, expectHex } = this.check.udp;
    const text = reply.toString('latin1');
    return expectHex === undefined
      ? wrongReply(this.run, `/${expect}/`, text, quoted)
      : wrongReply(this.run, inHex(parseHex(expectHex).toString('latin1')), text, inHex);
  }
}

function failureOf(error: unknown): ProbeFailure {
  return codeOf(error) === 'ECONNREFUSED'
    ? new ProbeFailure('connect_refused', 'nothing listens on the port (ICMP port unreachable)')
    : socketFailure(error, 'connect');
}

function record({ answer, seen }: Run, reply: Buffer): void {
  answer.content = reply;
  answer.contentBytes = seen.bodyBytes = reply.length;
  answer.contentSha256 = seen.bodySha256 = createHash('sha256').update(reply).digest('hex');
}

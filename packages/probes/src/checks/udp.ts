/** `udp`: one datagram, sent again until the expected reply comes. */
import { hash } from 'node:crypto';
import type { UdpCheck } from '@trustmonitor/protocol';
import { matches } from '../engines.ts';
import { attempt } from '../attempt.ts';
import { isReadFailure, ProbeFailure } from '../failure.ts';
import { inHex, parseHex, quoted, wrongReply } from '../net/conversation.ts';
import { askOverUdp, RESEND_AFTER_MS, type Link, type Listener } from '../net/datagrams.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { reveal } from '../reveal.ts';

/** With `reply: optional`, the time that a "port unreachable" has to arrive. */
const REFUSAL_WAIT_MS = 1_000;
/** The expectation is evaluated for every datagram, so their number is limited. */
const MAX_DATAGRAMS = 256;

export const probeUdp: Probe<UdpCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const endpoint = { host: check.host, port: check.port, ipFamily: check.udp.ipFamily };
    const exchange = new Exchange(run, check);
    const talk = (link: Link<Buffer | null>) => exchange.begin(link);
    const { reply, sentAt } = await askOverUdp(run, endpoint, talk).catch((error: unknown) => {
      throw exchange.explained(error);
    });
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

  /** Null stands for silence where that is enough. */
  begin({ send, done, fail }: Link<Buffer | null>): Listener {
    const { run, check, datagram } = this;
    send(datagram);
    const waitMs = Math.min(REFUSAL_WAIT_MS, run.remainingMs() / 2);
    const timer =
      check.udp.reply === 'required'
        ? setInterval(send, RESEND_AFTER_MS, datagram)
        : // Timers run before sockets, so let a busy process first read the refusal.
          setTimeout(() => setImmediate(done, null), waitMs);
    return {
      receive: (reply) => {
        if (this.accepts(reply)) done(reply);
        else if (this.received >= MAX_DATAGRAMS) fail(this.wrong(reply));
      },
      stop: () => clearInterval(timer),
    };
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

function record({ answer, seen }: Run, reply: Buffer): void {
  answer.content = reply;
  answer.contentBytes = seen.bodyBytes = reply.length;
  answer.contentSha256 = seen.bodySha256 = hash('sha256', reply);
}

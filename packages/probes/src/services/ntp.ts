/** `ntp`: one request for the time (RFC 5905). */
import { randomBytes } from 'node:crypto';
import { ProbeFailure } from '../failure.ts';
import { askOverUdp, RESEND_AFTER_MS, type Link, type Listener } from '../net/datagrams.ts';
import type { Run } from '../run.ts';
import { asJson, probeBy, refusal } from './frame.ts';

const PACKET_BYTES = 48;
/** Version 4, as a client. */
const REQUEST = 0x23;
const SERVER_MODE = 4;
const UNSYNCHRONISED = { leap: 3, stratum: 16 };
const UNIX_EPOCH_S = 2_208_988_800;
const ERA_MS = 2 ** 32 * 1_000;

interface Exchange {
  readonly packet: Buffer;
  readonly sentAtMs: number;
  readonly tookMs: number;
}

export const probeNtp = probeBy(async ({ run, endpoint }) => {
  const { packet, sentAtMs, tookMs } = (await askOverUdp(run, endpoint, ask)).reply;
  requireSynchronised(run, packet);
  const [receivedMs, answeredMs] = [timeAt(packet, 32, sentAtMs), timeAt(packet, 40, sentAtMs)];
  const rounded = (ms: number): number => Math.round(ms * 1_000) / 1_000;
  return asJson({
    stratum: packet.readUInt8(1),
    offsetMs: rounded((receivedMs + answeredMs - tookMs) / 2),
    delayMs: rounded(Math.max(0, tookMs - (answeredMs - receivedMs))),
    dispersionMs: rounded((packet.readUInt32BE(8) / 65_536) * 1_000),
  });
});

function ask({ send, done }: Link<Exchange>): Listener {
  const sent = new Map<string, { readonly atMs: number; readonly at: number }>();
  const request = (): void => {
    // The server repeats this in place of a time, which ties its answer to the request.
    const nonce = randomBytes(8);
    sent.set(nonce.toString('hex'), { atMs: Date.now(), at: performance.now() });
    send(Buffer.concat([Buffer.from([REQUEST]), Buffer.alloc(39), nonce]));
  };
  request();
  // Servers limit clients that ask more often than every two seconds.
  const timer = setInterval(request, 2 * RESEND_AFTER_MS);
  return {
    receive(packet) {
      const asked = sent.get(packet.toString('hex', 24, 32));
      if (asked === undefined || packet.length < PACKET_BYTES) return;
      if ((packet.readUInt8() & 0x07) !== SERVER_MODE) return;
      done({ packet, sentAtMs: asked.atMs, tookMs: performance.now() - asked.at });
    },
    stop: () => clearInterval(timer),
  };
}

function requireSynchronised(run: Run, packet: Buffer): void {
  const [leap, stratum] = [packet.readUInt8() >> 6, packet.readUInt8(1)];
  // With stratum 0, this field has a "kiss code" (section 7.4).
  const code = stratum === 0 ? packet.toString('latin1', 12, 16).replace(/[^A-Z]/g, '') : '';
  if (code === 'RATE') {
    throw new ProbeFailure('rate_limited', 'the server answers RATE: check it less often');
  }
  if (code === 'DENY' || code === 'RSTR') throw refusal(run, `access is denied (${code})`, true);
  if (leap !== UNSYNCHRONISED.leap && stratum > 0 && stratum < UNSYNCHRONISED.stratum) return;
  const state = `leap indicator ${leap}, stratum ${stratum}${code && `, ${code}`}`;
  throw refusal(run, `the clock is not synchronised (${state})`);
}

/** Milliseconds after `fromMs`. The seconds wrap in 2036, so the nearest era is meant. */
function timeAt(packet: Buffer, at: number, fromMs: number): number {
  const seconds = packet.readUInt32BE(at) - UNIX_EPOCH_S;
  const ms = seconds * 1_000 - fromMs + (packet.readUInt32BE(at + 4) / 2 ** 32) * 1_000;
  return ms - Math.round(ms / ERA_MS) * ERA_MS;
}

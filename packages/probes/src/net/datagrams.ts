/** An exchange over UDP with the first of a target's permitted addresses that answers. */
import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { codeOf, ProbeFailure, socketFailure, toProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import type { Endpoint } from './connect.ts';
import { Race } from './race.ts';
import { resolveTarget } from './resolve.ts';

/** UDP loses packets silently. */
export const RESEND_AFTER_MS = 1_000;
const NEXT_ADDRESS_MS = 1_000;

/** A socket that is connected to one address. */
export interface Link<T> {
  readonly send: (datagram: Buffer) => void;
  readonly done: (value: T) => void;
  readonly fail: (failure: ProbeFailure) => void;
}

export interface Listener {
  /** What it throws ends the exchange with this address. */
  receive(datagram: Buffer): void;
  stop(): void;
}

/** `talk` is called for each address that is tried. */
export async function askOverUdp<T>(
  run: Run,
  { host, port, ipFamily }: Endpoint,
  talk: (link: Link<T>) => Listener,
): Promise<{ readonly reply: T; readonly sentAt: number }> {
  const race = new Race<string, T>(run, {
    ...(await resolveTarget(run, host, ipFamily)),
    stage: 'exchange',
    delayMs: NEXT_ADDRESS_MS,
    begin: (address, done, fail) => open(run, address, port, { done, fail }, talk),
  });
  const sentAt = performance.now();
  const reply = await race.start();
  if (race.winner !== null) run.tries(race.winner);
  return { reply, sentAt };
}

/** Returns a function that closes the socket. */
function open<T>(
  run: Run,
  address: string,
  port: number,
  race: Omit<Link<T>, 'send'>,
  talk: (link: Link<T>) => Listener,
): () => void {
  run.tries(address);
  const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
  let listener: Listener | undefined;
  let isOpen = true;
  const close = (): void => {
    if (!isOpen) return;
    isOpen = false;
    listener?.stop();
    socket.close();
  };
  const fail = (failure: ProbeFailure): void => {
    race.fail(failure);
    close();
  };
  const send = (datagram: Buffer): void => {
    if (isOpen) socket.send(datagram, (error) => error && fail(failureOf(error)));
  };
  const safely = (act: () => void): void => {
    try {
      act();
    } catch (error) {
      fail(toProbeFailure(error));
    }
  };
  run.onClose(close);
  socket.on('error', (error) => fail(failureOf(error)));
  socket.on('message', (datagram) => safely(() => listener?.receive(datagram)));
  // A connected socket receives only from this peer, and reports "port unreachable".
  socket.once('connect', () => safely(() => (listener = talk({ send, done: race.done, fail }))));
  socket.connect(port, address);
  return close;
}

function failureOf(error: unknown): ProbeFailure {
  return codeOf(error) === 'ECONNREFUSED'
    ? new ProbeFailure('connect_refused', 'nothing listens on the port (ICMP port unreachable)')
    : socketFailure(error, 'connect');
}

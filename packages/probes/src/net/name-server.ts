/** One query to one name server, over UDP with fallback to TCP. */
import { createSocket } from 'node:dgram';
import net, { isIP } from 'node:net';
import {
  CHECKING_DISABLED,
  decode,
  type DecodedPacket,
  DNSSEC_OK,
  encode,
  type OptAnswer,
  type Packet,
  RECURSION_DESIRED,
  streamEncode,
} from 'dns-packet';
import type { DnsCheck } from '@trustmonitor/protocol';
import { closedFailure, ProbeFailure, socketFailure } from '../failure.ts';
import { rcodeOf } from '../dns/format-answers.ts';

/** UDP loses packets silently. Each further wait is twice as long. */
const RESEND_AFTER_MS = 1_000;
/** Safe on every path (RFC 9715). */
const UDP_PAYLOAD_BYTES = 1_232;

export interface NameServer {
  readonly address: string;
  readonly port: number;
}

export interface Question {
  readonly id: number;
  readonly name: string;
  readonly type: DnsCheck['dns']['recordType'] | 'DS' | 'DNSKEY';
  /** Disables DNSSEC validation (RFC 4035 section 3.2.2). */
  readonly isUnchecked?: boolean;
  /** Asks for RRSIG records (RFC 3225). */
  readonly wantsSignatures?: boolean;
  /** Without it, a query over UDP is sent again while nothing answers. */
  readonly isSentOnce?: boolean;
}

export interface Reply {
  readonly packet: DecodedPacket;
  readonly transport: 'udp' | 'tcp';
  /** False if the query had to be repeated without EDNS (RFC 6891). */
  readonly hasEdns: boolean;
}

/** Throws a `ProbeFailure`. `signal` cancels the query and closes its sockets. */
export async function askNameServer(
  server: NameServer,
  question: Question,
  transport: DnsCheck['dns']['transport'],
  signal: AbortSignal,
): Promise<Reply> {
  async function queryOnce(via: 'udp' | 'tcp', hasEdns: boolean): Promise<Reply> {
    signal.throwIfAborted();
    const send = via === 'udp' ? queryUdp : queryTcp;
    const packet = await new Promise<DecodedPacket>((done, fail) =>
      send(server, question, packetFor(question, hasEdns), signal, done, fail),
    );
    return { packet, transport: via, hasEdns };
  }

  const first = transport === 'tcp' ? 'tcp' : 'udp';
  let reply = await queryOnce(first, true);
  if (WITHOUT_EDNS.has(rcodeOf(reply.packet))) reply = await queryOnce(first, false);
  return reply.packet.flag_tc && transport === 'auto' ? queryOnce('tcp', reply.hasEdns) : reply;
}

/** How servers without EDNS respond to an OPT record (RFC 6891 section 7). */
const WITHOUT_EDNS: ReadonlySet<string> = new Set(['FORMERR', 'NOTIMP']);

type Transport = (
  server: NameServer,
  question: Question,
  packet: Packet,
  signal: AbortSignal,
  done: (packet: DecodedPacket) => void,
  fail: (failure: ProbeFailure) => void,
) => void;

const queryUdp: Transport = (server, question, packet, signal, done, fail) => {
  const message = encode(packet);
  const socket = createSocket(isIP(server.address) === 6 ? 'udp6' : 'udp4');
  let resend: NodeJS.Timeout | undefined;
  const send = (waitMs: number): void => {
    socket.send(message);
    if (question.isSentOnce !== true) resend = setTimeout(send, waitMs, waitMs * 2);
  };
  let isOpen = true;
  const close = (): void => {
    clearTimeout(resend);
    if (isOpen) socket.close();
    isOpen = false;
  };
  signal.addEventListener('abort', close);
  socket.on('error', (error) => {
    close();
    fail(socketFailure(error, 'connect'));
  });
  socket.on('message', (data) => {
    const reply = read(data);
    // A malformed packet could come from anywhere; one with our id and question is the server's.
    const isReply = reply !== null && isReplyTo(reply, question);
    if (!isReply && data.length >= 2 && data.readUInt16BE(0) !== question.id) return;
    close();
    if (isReply) done(reply);
    else fail(notDns(data));
  });
  // A connected socket receives only from this server, and reports "port unreachable".
  // A callback of `connect` would also get its errors, and hide them from the listener.
  socket.once('connect', () => send(RESEND_AFTER_MS)).connect(server.port, server.address);
};

const queryTcp: Transport = (server, question, packet, signal, done, fail) => {
  const { address: host, port } = server;
  const socket = net.connect({ host, port, autoSelectFamily: false });
  const close = (): unknown => socket.destroy();
  let received = Buffer.alloc(0);
  let isConnected = false;
  signal.addEventListener('abort', close);
  socket.once('connect', () => {
    isConnected = true;
    socket.write(streamEncode(packet));
  });
  socket.on('data', (chunk: Buffer) => {
    // The length prefix has two bytes, so this stays within about 64 KiB.
    received = Buffer.concat([received, chunk]);
    if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
    const message = received.subarray(2, 2 + received.readUInt16BE(0));
    const reply = read(message);
    close();
    if (reply !== null && isReplyTo(reply, question)) done(reply);
    else fail(notDns(message));
  });
  socket.on('error', (error) => fail(socketFailure(error, isConnected ? 'exchange' : 'connect')));
  socket.once('close', () => fail(closedFailure('exchange')));
};

const EDNS: OptAnswer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: UDP_PAYLOAD_BYTES,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};

function packetFor(question: Question, hasEdns: boolean): Packet {
  const { id, name, type, isUnchecked = false, wantsSignatures = false } = question;
  return {
    type: 'query',
    id,
    flags: RECURSION_DESIRED | (isUnchecked ? CHECKING_DISABLED : 0),
    questions: [{ name, type }],
    additionals: hasEdns ? [{ ...EDNS, flags: wantsSignatures ? DNSSEC_OK : 0 }] : [],
  };
}

function read(data: Buffer): DecodedPacket | null {
  try {
    return decode(data);
  } catch {
    return null;
  }
}

/** Servers that refuse a question need not repeat it. */
function isReplyTo(packet: DecodedPacket, { id, name, type }: Question): boolean {
  const echoed = packet.questions?.[0];
  return (
    packet.id === id &&
    packet.type === 'response' &&
    (echoed === undefined ||
      (echoed.type === type && echoed.name.toLowerCase() === name.toLowerCase()))
  );
}

function notDns(data: Buffer): ProbeFailure {
  const start = JSON.stringify(data.toString('latin1', 0, 32));
  return new ProbeFailure('protocol_error', `not an answer to the question: ${start}`);
}

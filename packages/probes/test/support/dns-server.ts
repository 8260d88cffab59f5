/** A scripted name server on loopback, over UDP and TCP. */
import { createSocket, type RemoteInfo } from 'node:dgram';
import net from 'node:net';
import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  decode,
  type DecodedPacket,
  encode,
  type Question,
  TRUNCATED_RESPONSE,
} from 'dns-packet';
import { LOOPBACK } from '@trustmonitor/testkit/targets';

export interface Reply {
  readonly answers?: readonly Answer[];
  /** 2 SERVFAIL, 3 NXDOMAIN, 5 REFUSED. */
  readonly rcode?: number;
  readonly truncated?: boolean;
  /** Instead of an answer. */
  readonly raw?: Buffer;
  /** Delay before the reply. Default: none. */
  readonly afterMs?: number;
  /** Reply with the wrong query id. */
  readonly foreign?: boolean;
}

export type Responder = (
  question: Question,
  transport: 'udp' | 'tcp',
  packet: DecodedPacket,
) => Reply | null;

export interface DnsServer {
  readonly address: string;
  readonly questions: Question[];
  close(): Promise<void>;
}

/** `null` from the responder is silence. */
export async function startDnsServer(respond: Responder): Promise<DnsServer> {
  const questions: Question[] = [];
  const timers: NodeJS.Timeout[] = [];
  const answer = (
    message: Buffer,
    transport: 'udp' | 'tcp',
    send: (reply: Buffer) => void,
  ): void => {
    const packet = decode(message);
    const question = packet.questions?.[0];
    if (question === undefined) return;
    questions.push(question);
    const reply = respond(question, transport, packet);
    if (reply === null) return;
    const encoded = reply.raw ?? encodeReply(packet, question, reply);
    if (reply.afterMs === undefined) send(encoded);
    else timers.push(setTimeout(() => send(encoded), reply.afterMs));
  };
  const encodeReply = (packet: DecodedPacket, question: Question, reply: Reply): Buffer => {
    const rcode = reply.rcode ?? 0;
    return encode({
      type: 'response',
      id: reply.foreign === true ? (packet.id ?? 0) ^ 1 : packet.id,
      flags: AUTHORITATIVE_ANSWER | rcode | (reply.truncated === true ? TRUNCATED_RESPONSE : 0),
      questions: [question],
      answers: [...(reply.answers ?? [])],
    });
  };

  const { tcp, port, udp } = await bindBoth();
  udp.on('message', (message: Buffer, peer: RemoteInfo) => {
    answer(message, 'udp', (reply) => udp.send(reply, peer.port, peer.address));
  });
  tcp.on('connection', (socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (data: Buffer) => {
      answer(data.subarray(2), 'tcp', (reply) => {
        const length = Buffer.alloc(2);
        length.writeUInt16BE(reply.length);
        // In two pieces, as a network may deliver it.
        socket.write(length);
        socket.end(reply);
      });
    });
  });
  return {
    address: `${LOOPBACK}:${port}`,
    questions,
    close: () =>
      new Promise((resolve) => {
        for (const timer of timers) clearTimeout(timer);
        udp.close();
        tcp.close(() => resolve());
      }),
  };
}

/** Binds UDP and TCP to the same port, retrying if one is taken. */
async function bindBoth(): Promise<{
  udp: ReturnType<typeof createSocket>;
  tcp: net.Server;
  port: number;
}> {
  for (;;) {
    const tcp = net.createServer();
    await new Promise<void>((resolve) => tcp.listen(0, LOOPBACK, resolve));
    const { port } = tcp.address() as net.AddressInfo;
    const udp = createSocket('udp4');
    const bound = await new Promise<boolean>((resolve) => {
      udp.once('error', () => resolve(false));
      udp.bind(port, LOOPBACK, () => resolve(true));
    });
    if (bound) return { udp, tcp, port };
    tcp.close();
  }
}

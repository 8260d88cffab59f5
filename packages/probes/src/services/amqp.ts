/** `amqp`: signs in by AMQP 0-9-1, opens a channel, and asks about a queue without touching it. */
import { ProbeFailure } from '../failure.ts';
import { asJson, notProtocol, probeBy, refusal, type Visit } from './frame.ts';
import { Wire } from './wire.ts';

const HEADER = Buffer.from('AMQP\x00\x00\x09\x01', 'latin1');
const [METHOD_FRAME, FRAME_END] = [1, 0xce];

/** The class in the upper half, and the method in the lower. */
const METHOD = {
  start: 0x0a_000a,
  startOk: 0x0a_000b,
  tune: 0x0a_001e,
  tuneOk: 0x0a_001f,
  open: 0x0a_0028,
  openOk: 0x0a_0029,
  close: 0x0a_0032,
  closeOk: 0x0a_0033,
  openChannel: 0x14_000a,
  openChannelOk: 0x14_000b,
  closeChannel: 0x14_0028,
  declareQueue: 0x32_000a,
  declareQueueOk: 0x32_000b,
} as const;
/** ACCESS_REFUSED and NOT_ALLOWED. */
const LOGIN_CODES = [403, 530];
const PASSIVE = 1;

const bytes = (...values: number[]): Buffer => Buffer.from(values);

function short(text: string): Buffer {
  return Buffer.concat([bytes(Buffer.byteLength(text)), Buffer.from(text)]);
}

function long(...parts: (string | Buffer)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(content.length);
  return Buffer.concat([length, content]);
}

export const probeAmqp = probeBy(async (visit) => {
  const { run, endpoint, profile, service } = visit;
  const peer = new Peer(await Wire.open(run, endpoint, profile), visit);
  await peer.signIn();
  await peer.call(0, METHOD.open, [short(service.path || '/'), bytes(0, 0)], METHOD.openOk);
  await peer.call(1, METHOD.openChannel, [short('')], METHOD.openChannelOk);
  const queue = visit.option('queue');
  const counts = queue === undefined ? {} : await peer.count(queue);
  await peer.leave();
  return asJson(counts);
});

class Peer {
  readonly #wire: Wire;
  readonly #visit: Visit;

  constructor(wire: Wire, visit: Visit) {
    this.#wire = wire;
    this.#visit = visit;
  }

  async signIn(): Promise<void> {
    const { service, password } = this.#visit;
    this.#wire.send(HEADER);
    const start = await this.#receive(METHOD.start);
    const hasOnlyCertificate = service.username === null && Boolean(service.tls?.client);
    const isExternal = hasOnlyCertificate && start.includes('EXTERNAL');
    if (!isExternal && !/(?<!AMQ)PLAIN/.test(start.toString('latin1'))) {
      throw new ProbeFailure(
        'unsupported',
        'the broker does not offer the login PLAIN: enable it, or give `amqp.tls.client` and no user',
      );
    }
    const login = isExternal
      ? [short('EXTERNAL'), long()]
      : [short('PLAIN'), long(`\0${service.username ?? 'guest'}\0${password ?? 'guest'}`)];
    // Without this capability, RabbitMQ hangs up on a wrong password without a word.
    const capabilities = long(short('authentication_failure_close'), 't', bytes(1));
    const properties = long(
      ...[short('product'), 'S', long('TrustMonitor')],
      ...[short('capabilities'), 'F', capabilities],
    );
    const tune = await this.call(
      0,
      METHOD.startOk,
      [properties, ...login, short('en_US')],
      METHOD.tune,
    );
    // The server's limits on channels and frames, and no heartbeats.
    this.#send(0, METHOD.tuneOk, [tune.subarray(0, 6), bytes(0, 0)]);
  }

  async count(queue: string): Promise<{ messages: number; consumers: number }> {
    const fields = [bytes(0, 0), short(queue), bytes(PASSIVE), long()];
    const reply = await this.call(1, METHOD.declareQueue, fields, METHOD.declareQueueOk);
    if (reply.length < 9) throw notProtocol('AMQP 0-9-1');
    const at = reply.length - 8;
    return { messages: reply.readUInt32BE(at), consumers: reply.readUInt32BE(at + 4) };
  }

  /** The broker would log a warning for a connection that is only dropped. */
  async leave(): Promise<void> {
    await this.call(0, METHOD.close, [bytes(0, 200), short(''), bytes(0, 0, 0, 0)], METHOD.closeOk);
  }

  call(channel: number, method: number, fields: Buffer[], wanted: number): Promise<Buffer> {
    this.#send(channel, method, fields);
    return this.#receive(wanted);
  }

  #send(channel: number, method: number, fields: Buffer[]): void {
    const id = Buffer.alloc(4);
    id.writeUInt32BE(method);
    const frame = [bytes(METHOD_FRAME, 0, channel), long(id, ...fields), bytes(FRAME_END)];
    this.#wire.send(Buffer.concat(frame));
  }

  /** The fields of the wanted method. Others, such as a notice of blocking, are skipped. */
  async #receive(wanted: number): Promise<Buffer> {
    for (;;) {
      const head = await this.#wire.read(7);
      if (head[0] !== METHOD_FRAME) throw notProtocol('AMQP 0-9-1');
      const frame = await this.#wire.read(head.readUInt32BE(3) + 1);
      if (frame.length < 5 || frame.at(-1) !== FRAME_END) throw notProtocol('AMQP 0-9-1');
      const [method, fields] = [frame.readUInt32BE(), frame.subarray(4, -1)];
      if (method === wanted) return fields;
      if (method !== METHOD.close && method !== METHOD.closeChannel) continue;
      if (fields.length < 3) throw notProtocol('AMQP 0-9-1');
      const words = fields.toString('utf8', 3, 3 + fields.readUInt8(2));
      throw refusal(this.#visit.run, words, LOGIN_CODES.includes(fields.readUInt16BE()));
    }
  }
}

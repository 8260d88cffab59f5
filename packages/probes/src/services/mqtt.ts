/** `mqtt`: connects by MQTT 3.1.1, and pings the broker or waits for a message. */
import { randomBytes } from 'node:crypto';
import { createWebSocketStream, WebSocket } from 'ws';
import { ProbeFailure } from '../failure.ts';
import { connectTo } from '../net/connect.ts';
import { notProtocol, probeBy, refusal, type Visit } from './frame.ts';
import { MAX_ANSWER_BYTES, Wire } from './wire.ts';

const PACKET = {
  connect: 0x10,
  connack: 0x20,
  publish: 0x30,
  subscribe: 0x82,
  suback: 0x90,
  pingreq: 0xc0,
  pingresp: 0xd0,
  disconnect: 0xe0,
} as const;
/** Longer than any timeout, so that no ping is due. */
const KEEPALIVE_S = 600;
const SUBSCRIPTION_REFUSED = 0x80;
const RETAINED = 0x01;
/** The return codes of versions 3 and 5. */
const OTHER_VERSION = [1, 0x84];

/** By return code, in the words of section 3.2.2.3. */
const REFUSALS: Readonly<Record<number, string>> = {
  2: 'identifier rejected',
  3: 'server unavailable',
  4: 'bad user name or password',
  5: 'not authorized',
};

export const probeMqtt = probeBy(async (visit) => {
  const wire = await open(visit);
  await signIn(wire, visit);
  const topic = visit.option('topic');
  const text = topic === undefined ? await ping(wire) : await awaitMessage(wire, visit, topic);
  send(wire, PACKET.disconnect);
  return { text };
});

async function open({ run, service, endpoint, profile }: Visit): Promise<Wire> {
  if (!service.scheme.includes('+ws')) return Wire.open(run, endpoint, profile);
  const socket = await connectTo(run, endpoint, profile);
  const { host, port } = endpoint;
  const url = new URL(
    `ws${profile ? 's' : ''}://${host.includes(':') ? `[${host}]` : host}:${port}`,
  );
  url.pathname = service.path;
  const client = new WebSocket(url, 'mqtt', {
    createConnection: () => socket,
    followRedirects: false,
    perMessageDeflate: false,
    maxPayload: MAX_ANSWER_BYTES,
  });
  const stream = createWebSocketStream(client);
  // The stream listens for one error only.
  client.on('error', () => undefined);
  stream.on('end', () => stream.destroy());
  run.onClose(() => stream.destroy());
  return new Wire(run, stream);
}

async function signIn(wire: Wire, { run, service, password }: Visit): Promise<void> {
  const username = service.username ?? (password === null ? null : '');
  const cleanSession = 0x02;
  const flags = cleanSession | (username === null ? 0 : 0x80) | (password === null ? 0 : 0x40);
  // Brokers need accept no more than 23 letters and digits.
  const id = `trustmonitor${randomBytes(5).toString('hex')}`;
  const texts = [id, username, password].filter((text) => text !== null).map(prefixed);
  const head = Buffer.from([4, flags, KEEPALIVE_S >> 8, KEEPALIVE_S & 0xff]);
  send(wire, PACKET.connect, prefixed('MQTT'), head, ...texts);
  if ((await wire.peek(1))[0] !== PACKET.connack) throw notProtocol('MQTT');
  const [, code] = (await receive(wire)).body;
  if (code === undefined) throw notProtocol('MQTT');
  if (code === 0) return;
  if (OTHER_VERSION.includes(code)) {
    throw new ProbeFailure(
      'unsupported',
      'the broker does not take MQTT 3.1.1: allow that version, or check its port with type tcp',
    );
  }
  throw refusal(run, `Connection refused: ${REFUSALS[code] ?? code}`, code === 4 || code === 5);
}

async function ping(wire: Wire): Promise<string> {
  send(wire, PACKET.pingreq);
  if ((await receive(wire)).first !== PACKET.pingresp) throw notProtocol('MQTT');
  return '';
}

async function awaitMessage(wire: Wire, { run, service }: Visit, topic: string): Promise<Buffer> {
  const wantsNew = service.options['retained'] === false;
  send(wire, PACKET.subscribe, Buffer.from([0, 1]), prefixed(topic), Buffer.from([0]));
  let subscribedAt: number | null = null;
  try {
    for (;;) {
      const { first, body } = await receive(wire);
      if ((first & 0xf0) === PACKET.publish && body.length >= 2) {
        // Brokers set this flag only on what they had stored before the subscription.
        if (wantsNew && (first & RETAINED) !== 0) continue;
        // The wait for a publisher is not the broker's latency.
        if (subscribedAt !== null) run.exclude(subscribedAt);
        const idBytes = (first & 0x06) === 0 ? 0 : 2;
        return body.subarray(2 + body.readUInt16BE(0) + idBytes);
      }
      if (first !== PACKET.suback || subscribedAt !== null) throw notProtocol('MQTT');
      if (body[2] === SUBSCRIPTION_REFUSED) {
        throw refusal(run, `the subscription to ${topic} is not allowed`, true);
      }
      subscribedAt = performance.now();
    }
  } catch (error) {
    const isSilence = error instanceof ProbeFailure && error.failureClass === 'read_timeout';
    if (!isSilence || subscribedAt === null) throw error;
    throw new ProbeFailure(
      'read_timeout',
      `the broker answers, but no ${wantsNew ? 'new ' : ''}message came on ${topic}`,
    );
  }
}

function prefixed(text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([Buffer.from([bytes.length >> 8, bytes.length & 0xff]), bytes]);
}

function send(wire: Wire, first: number, ...parts: Buffer[]): void {
  const body = Buffer.concat(parts);
  const head = [first];
  let rest = body.length;
  do {
    head.push((rest & 0x7f) | (rest > 0x7f ? 0x80 : 0));
    rest >>= 7;
  } while (rest > 0);
  wire.send(Buffer.concat([Buffer.from(head), body]));
}

async function receive(wire: Wire): Promise<{ readonly first: number; readonly body: Buffer }> {
  const first = (await wire.read(1)).readUInt8();
  let length = 0;
  for (let shift = 0; shift < 28; shift += 7) {
    const byte = (await wire.read(1)).readUInt8();
    length += (byte & 0x7f) << shift;
    if (byte < 0x80) return { first, body: await wire.read(length) };
  }
  throw notProtocol('MQTT');
}

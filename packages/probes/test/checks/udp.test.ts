import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { encode } from 'dns-packet';
import { expect, it, onTestFinished } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { startDnsServer } from '../support/dns-server.ts';
import { checkOf, type Monitored, probeAt, using, wordFor } from '../support/probing.ts';

async function startService(replies: (count: number) => readonly (string | Buffer)[]) {
  const socket = createSocket('udp4');
  const received: Buffer[] = [];
  socket.on('message', (data, { port, address }) => {
    for (const reply of replies(received.push(data))) socket.send(reply, port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  return { port: socket.address().port, received };
}

/** A connected socket holds its port, and the system refuses every other sender. */
async function closedUdpPort(): Promise<number> {
  const { port } = await startService(() => []);
  const socket = createSocket('udp4');
  socket.connect(port, '127.0.0.1');
  await once(socket, 'connect');
  onTestFinished(() => void socket.close());
  return socket.address().port;
}

const at = (port: number, udp: Monitored['udp'] = {}): Monitored => ({
  type: 'udp',
  host: '127.0.0.1',
  port,
  udp,
});

it('waits for the matching datagram, which assertions read', async () => {
  const { port, received } = await startService(() => ['wait', '{"größe":3}']);
  const monitor = { ...at(port, { send: 'wie?', expect: 'größe' }), assertions: ['size == 13'] };
  expect((await probeAt(monitor)).failure).toBeNull();
  expect(received.map(String)).toEqual(['wie?']);
});

it('speaks a binary protocol', async () => {
  const answers = [{ name: 'a.test', type: 'A', data: '192.0.2.7' }] as const;
  const { address } = await using(startDnsServer(() => ({ answers })));
  const query = encode({ type: 'query', id: 7, questions: [{ name: 'a.test', type: 'A' }] });
  const ask = (expectHex: string) =>
    probeAt(at(Number(address.split(':')[1]), { sendHex: query.toString('hex'), expectHex }), {
      withinMs: 500,
    });
  expect(wordFor(await ask('c0 00 02 07'))).toBe('up');
  expect((await ask('c0000208')).failure?.detail).toMatch(
    /^expected c0 00 02 08, but received 00 07/,
  );
});

it('sends a lost datagram again', async () => {
  const { port, received } = await startService((count) => (count === 1 ? [] : ['pong']));
  expect(wordFor(await probeAt(at(port)))).toBe('up');
  expect(received.map(String)).toEqual(['', '']);
});

it('tells silence from a closed port, and accepts silence only on request', async () => {
  const [{ port }, closed] = await Promise.all([startService(() => []), closedUdpPort()]);
  const words = [port, closed].flatMap((one) =>
    (['required', 'optional'] as const).map(async (reply) =>
      wordFor(await probeAt(at(one, { reply }), { withinMs: 1_000 })),
    ),
  );
  expect(await Promise.all(words)).toEqual([
    'read_timeout',
    'up',
    'connect_refused',
    'connect_refused',
  ]);
});

it('hides an echoed secret', async () => {
  const { port } = await startService(() => ['denied: hunter22']);
  const monitor = at(port, { send: { secret: 'hunter22' }, expect: '^ok' });
  expect((await probeAt(monitor, { withinMs: 300 })).failure?.detail).toBe(
    'expected /^ok/, but received "denied: [secret]"',
  );
});

it('sends nothing to an address that the guard refuses', async () => {
  const { port, received } = await startService(() => ['pong']);
  const attempt = await probeAt(at(port), { guard: createGuard({ allow: [] }) });
  expect([wordFor(attempt), received]).toEqual(['blocked_target', []]);
});

it.each([
  [{ send: 'a', sendHex: '00' }, '/udp/sendHex'],
  [{ expect: 'a', reply: 'optional' }, '/udp/reply'],
  [{ send: 'a'.repeat(2_049) }, '/udp/send'],
] as const)('refuses what cannot work: %#', (udp, pointer) => {
  expect(() => checkOf(at(1, udp))).toThrow(pointer);
});

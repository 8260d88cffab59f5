/** Servers that real ones cannot be made to be. The scenarios beside this file run the real ones. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { replyOnce, startRawTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { probeAt, using, wordFor } from '../support/probing.ts';

const PASSWORD = 'right-horse';
const at = (scheme: string, port: number) => `${scheme}://monitor:${PASSWORD}@127.0.0.1:${port}`;
const MYSQL_GREETING = `\n8.0.0\0\x01\0\0\0abcdefgh\0\x8f\xa2\x21\x02\0\x08\0\x15${'\0'.repeat(10)}ijklmnopqrst\0mysql_native_password\0`;

describe.each(['postgres', 'mysql', 'redis', 'mongodb', 'mqtt', 'mqtt+ws', 'amqp'])(
  '%s',
  (scheme) => {
    test('connects only where the guard allows', async () => {
      const target = await using(startRawTarget(() => undefined));
      const guard = createGuard({ allow: [] });
      expect(wordFor(await probeAt({ url: at(scheme, target.port) }, { guard }))).toBe(
        'blocked_target',
      );
      expect(target.connections).toBe(0);
    });

    test.each([
      ['is silent', null],
      ['hangs up', ''],
      ['speaks HTTP', 'HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n'],
      ['sends noise', Buffer.alloc(4_096, 0xff)],
      ['sends zeros', Buffer.alloc(4_096)],
    ])('is down if the server %s', async (_what, answer) => {
      const target = await using(
        startRawTarget((socket) => answer !== null && socket.resume().end(answer)),
      );
      const options = answer === null ? { withinMs: 100 } : {};
      const attempt = await probeAt({ url: at(scheme, target.port) }, options);
      expect(attempt.outcome, attempt.failure?.detail).toBe('down');
    });
  },
);

test('an answer that PostgreSQL’s client cannot parse fails the check, and not the process', async () => {
  const unknownLogin = Buffer.from('R\0\0\0\x08\0\0\0\x63', 'latin1');
  const { port } = await using(startRawTarget(replyOnce(unknownLogin)));
  const attempt = await probeAt({ url: `${at('postgres', port)}?sslmode=disable` });
  expect(wordFor(attempt)).toBe('protocol_error');
});

test('PostgreSQL gets the `options` of the address, and then the limits of the query', async () => {
  const ready = 'Z\0\0\0\x05I';
  const replies = [`R\0\0\0\x08\0\0\0\0${ready}`];
  const received: Buffer[] = [];
  const { port } = await using(
    startRawTarget((socket) => {
      socket.on('data', (data) => {
        const reply = replies[received.push(data) - 1];
        if (reply === undefined) socket.end();
        else socket.write(reply);
      });
    }),
  );
  const url = `${at('postgres', port)}?sslmode=disable&options=endpoint%3Dep-x`;
  await probeAt({ url, postgres: { query: 'select 1' } });
  expect(received.map(String)).toEqual([
    expect.stringContaining('\0options\0endpoint=ep-x\0'),
    expect.stringContaining('BEGIN READ ONLY; SET LOCAL statement_timeout'),
  ]);
});

test.each([
  ['0', '< 1000', 'up'],
  ['1000', '> 999.5', 'up'],
  ['-2.50', '== -2.5', 'up'],
  ['007', '== "007"', 'up'],
  ['007', '== "7"', 'assertion_failed'],
  ['0', '!= 0', 'assertion_failed'],
  ['2000', '< 1000', 'assertion_failed'],
  ['', '< 1000', 'assertion_failed'],
  ['0x10', '< 1000', 'assertion_failed'],
])('the text %j of an SQL column with %s is %s', async (cell, comparison, word) => {
  const packet = (id: number, text: string) =>
    `${String.fromCharCode(text.length, 0, 0, id)}${text}`;
  const column = '\x03def\0\0\0\x05Value\0\x0c\x21\0\xff\0\0\0\xfd\0\0\0\0\0';
  const end = '\xfe\0\0\x02\0';
  const result = ['\x01', column, end, String.fromCharCode(cell.length) + cell, end];
  const replies = [
    packet(2, '\0\0\0\x02\0\0\0'),
    result.map((one, i) => packet(i + 1, one)).join(''),
  ];
  const { port } = await using(
    startRawTarget((socket) => {
      socket.write(packet(0, MYSQL_GREETING), 'latin1');
      socket.on('data', () =>
        replies.length > 0 ? socket.write(replies.shift()!, 'latin1') : socket.end(),
      );
    }),
  );
  const assertions = [`json($.rows[0].Value) ${comparison}`];
  expect(wordFor(await probeAt({ url: at('mysql', port), assertions }))).toBe(word);
});

const mysqlPacket = (id: number, text: string): string =>
  `${String.fromCharCode(text.length, 0, 0, id)}${text}`;
const MYSQL_OK = '\0\0\0\x02\0\0\0';

/** Sends the first at once, and each other as a reply. Then it hangs up. */
async function serveInTurn(...[greeting = '', ...replies]: string[]) {
  const received: string[] = [];
  const { port } = await using(
    startRawTarget((socket) => {
      socket.write(greeting, 'latin1');
      socket.on('data', (data) => {
        const reply = replies[received.push(String(data)) - 1];
        if (reply === undefined) socket.end();
        else socket.write(reply, 'latin1');
      });
    }),
  );
  return { port, received };
}

test.each([
  ['mysql', /by dialog: give/, [mysqlPacket(0, MYSQL_GREETING), mysqlPacket(2, '\xfedialog\0')]],
  [
    'mysql',
    /VERIFY_IDENTITY/,
    [mysqlPacket(0, MYSQL_GREETING), mysqlPacket(2, '\xfemysql_clear_password\0')],
  ],
  ['postgres', /scram-sha-256/, ['', 'N', 'R\0\0\0\x08\0\0\0\x07']],
  ['mqtt', /3\.1\.1/, ['', '\x20\x02\0\x01']],
  ['redis', /\+ping/, ['', '+OK\r\n', '-NOPERM ping\r\n', '-NOPERM get\r\n']],
])('what our %s client cannot do is no outage: %s', async (scheme, advice, script) => {
  const { outcome, failure } = await probeAt({
    url: at(scheme, (await serveInTurn(...script)).port),
  });
  expect([outcome, failure?.detail]).toEqual(['abstain', expect.stringMatching(advice)]);
});

test.each([
  ['select 2', 'up'],
  ['delete from orders', 'abstain'],
])('without read-only sessions, as in TiDB, %s is %s', async (query, outcome) => {
  const answers = ['\xff\xd3\x04#42000noop', MYSQL_OK, MYSQL_OK].map((one) => mysqlPacket(1, one));
  const { port, received } = await serveInTurn(
    mysqlPacket(0, MYSQL_GREETING),
    mysqlPacket(2, MYSQL_OK),
    ...answers,
  );
  expect(await probeAt({ url: at('mysql', port), mysql: { query } })).toMatchObject({ outcome });
  expect(received.join().includes(query)).toBe(outcome === 'up');
});

test.each([
  [[], 'down'],
  [['refusedReads'], 'up'],
])('a Redis that refuses reads, with %j off, is %s', async (lenient, outcome) => {
  const { port } = await serveInTurn('', '+PONG\r\n', '-CLUSTERDOWN The cluster is down\r\n');
  const monitor = {
    url: `redis://127.0.0.1:${port}`,
    timeout: '30s',
    assertions: ['warnings == 0', 'body == "PONG"'],
  };
  const attempt = await probeAt(monitor, { lenient, withinMs: 30_000 });
  expect(attempt.outcome).toBe(outcome);
  expect((attempt.failure ?? attempt.warnings[0])?.detail).toContain('CLUSTERDOWN');
});

test('a text in a JSON document is not a number', async () => {
  const { port } = await using(startRawTarget(replyOnce('$3\r\n"0"\r\n')));
  const monitor = { url: `redis://127.0.0.1:${port}`, redis: { key: 'a' } };
  const attempt = await probeAt({ ...monitor, assertions: ['json($) < 1000'] });
  expect(attempt.failure?.detail).toMatch(/was "0" \(its quotes make it a text/);
});

test('a MySQL server that asks for a local file gets none', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-infile-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'file');
  await writeFile(file, 'the content of the file');
  const packet = (id: number, text: string) =>
    Buffer.concat([Buffer.from([text.length, 0, 0, id]), Buffer.from(text, 'latin1')]);
  const ok = '\0\0\0\x02\0\0\0';
  const replies = [packet(2, ok), packet(1, `\xfb${file}`), packet(3, ok)];
  const received: Buffer[] = [];
  const { port } = await using(
    startRawTarget((socket) => {
      socket.write(packet(0, MYSQL_GREETING));
      socket.on('data', (data) => socket.write(replies[received.push(data) - 1] ?? ''));
    }),
  );
  expect((await probeAt({ url: at('mysql', port) })).failure?.detail).toMatch(/local file/i);
  const offersFiles = (received[0]!.readUInt32LE(4) & 0x80) !== 0;
  expect(offersFiles).toBe(false);
  expect(Buffer.concat(received).toString()).not.toContain('the content');
});

test('a Redis node that a cluster names passes the guard', async () => {
  const node = await using(startRawTarget(replyOnce('$2\r\nok\r\n')));
  const entry = await using(startRawTarget(replyOnce(`-MOVED 12 127.0.0.1:${node.port}\r\n`)));
  const monitor = { url: `redis://localhost:${entry.port}`, redis: { key: 'state' } };
  const guard = createGuard({ allow: ['localhost'] });
  expect(wordFor(await probeAt(monitor, { guard }))).toBe('blocked_target');
  expect(node.connections).toBe(0);
  expect(wordFor(await probeAt({ ...monitor, assertions: ['body == "ok"'] }))).toBe('up');
});

test('a server that repeats the password does not get it into the result', async () => {
  const { port } = await using(startRawTarget(replyOnce(`-WRONGPASS not ${PASSWORD}\r\n`)));
  expect((await probeAt({ url: at('redis', port) })).failure).toMatchObject({
    class: 'login_refused',
    detail: 'WRONGPASS not [secret]',
  });
});

async function serveDatagrams(answer: (request: Buffer) => Buffer): Promise<number> {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  socket.on('message', (request, from) => socket.send(answer(request), from.port, from.address));
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  return socket.address().port;
}

test.each([
  [0, 'RATE', 'rate_limited'],
  [0, 'DENY', 'login_refused'],
  [16, 'INIT', 'service_error'],
  [1, 'GPS', 'up'],
])('a time server of stratum %i that says %s: %s', async (stratum, code, expected) => {
  const port = await serveDatagrams((request) => {
    const reply = Buffer.alloc(48);
    reply.set([0x24, stratum]);
    reply.write(code, 12);
    request.copy(reply, 24, 40);
    const inAnHour = (Math.round(Date.now() / 1_000) + 2_208_988_800 + 3_600) % 2 ** 32;
    for (const place of [32, 40]) reply.writeUInt32BE(inAnHour, place);
    return reply;
  });
  const assertions = ['json($.offsetMs) > 3500000', 'json($.offsetMs) < 3700000'];
  expect(wordFor(await probeAt({ url: `ntp://127.0.0.1:${port}`, assertions }))).toBe(expected);
});

test('a device that does not speak SNMP is down, and UDP passes the guard too', async () => {
  const url = `snmp://127.0.0.1:${await serveDatagrams(() => Buffer.from('hello'))}`;
  expect(wordFor(await probeAt({ url }))).toBe('protocol_error');
  expect(wordFor(await probeAt({ url }, { guard: createGuard({ allow: [] }) }))).toBe(
    'blocked_target',
  );
});

/** Irregular, endless and large responses are up whenever a browser would show the page. */
import { deflateRawSync, gzipSync } from 'node:zlib';
import { type Behaviour, replyOnce, startRawTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { askCurl } from '../support/differential/curl.ts';
import { type Monitored, type Options, probeAt, using, wordFor } from '../support/probing.ts';

const PAGE = 'Welcome to the shop';
const LENGTH = `Content-Length: ${PAGE.length}`;

async function probeBytes(
  answer: Behaviour | string | Buffer,
  more: Partial<Monitored> = {},
  options: Options = {},
) {
  const behave = typeof answer === 'function' ? answer : replyOnce(answer);
  const target = await using(startRawTarget(behave));
  return probeAt({ url: `http://127.0.0.1:${target.port}/`, ...more }, options);
}

function answer(lines: readonly string[], body: string | Buffer = PAGE): Buffer {
  const head = ['HTTP/1.1 200 OK', ...lines, 'Connection: close', '', ''].join('\r\n');
  return Buffer.concat([Buffer.from(head, 'latin1'), Buffer.from(body)]);
}

describe('responses that browsers accept', () => {
  const chunks = `${PAGE.length.toString(16)}\r\n${PAGE}\r\n0\r\n\r\n`;
  const raw = deflateRawSync(PAGE);
  it.each<[what: string, answer: Buffer | string, warning: string | null]>([
    [
      'a length beside chunks',
      answer([LENGTH, 'Transfer-Encoding: chunked'], chunks),
      'http_length',
    ],
    ['the length twice', answer([LENGTH, LENGTH]), 'http_header_repeated'],
    ['identity', answer([LENGTH, 'Transfer-Encoding: identity']), 'http_transfer_encoding'],
    [
      'a control character in a cookie',
      answer([LENGTH, 'Set-Cookie: visitor=\x01xAbC; path=/']),
      'http_control_character',
    ],
    ['line feeds alone', `HTTP/1.1 200 OK\nServer: old\n${LENGTH}\n\n${PAGE}`, 'http_line_ending'],
    [
      'a space before the colon',
      answer([LENGTH, 'X-Frame-Options : SAMEORIGIN']),
      'http_header_space',
    ],
    ['a space in a name', answer([LENGTH, 'Strict Transport: 1']), 'http_header_ignored'],
    ['a folded header', answer([LENGTH, 'X-Policy: one;', '  two']), 'http_header_folded'],
    ['no colon', answer([LENGTH, 'X-Powered-By PHP']), 'http_header_ignored'],
    ['raw deflate', answer(['Content-Encoding: deflate'], raw), 'http_content_encoding'],
    ['plain', answer([LENGTH]), null],
  ])('%s', async (_, bytes, warning) => {
    const attempt = await probeBytes(bytes, { assertions: [`body == "${PAGE}"`] });
    expect(attempt.failure).toBeNull();
    expect(attempt.warnings.map(({ code }) => code)).toEqual(warning === null ? [] : [warning]);
    expect(JSON.stringify(attempt)).not.toContain('xAbC');
  });

  it('is down if warnings are asserted to be absent', async () => {
    const assertions = ['warnings == 0'];
    expect((await probeBytes(answer([LENGTH]), { assertions })).outcome).toBe('up');
    const odd = await probeBytes(answer([LENGTH, LENGTH]), { assertions });
    expect(odd.failure).toMatchObject({ class: 'assertion_failed', attribution: 'target' });
    expect(odd.failure?.detail).toMatch(/number of warnings was 1 \(http_header_repeated: /);
  });

  it('names the header in a warning', async () => {
    const { warnings } = await probeBytes(answer([LENGTH, 'X-Policy: one;', '  two']));
    expect(warnings).toEqual([
      { code: 'http_header_folded', detail: 'the header "X-Policy" is folded across lines' },
    ]);
  });
});

describe('a body without assertions', () => {
  const OK = 'HTTP/1.1 200 OK\r\n';
  const large = answer([], 'x'.repeat(5_000));
  const http = { maxBodyBytes: 1_000 };

  it('is read up to the limit', async () => {
    const attempt = await probeBytes(large, { http });
    expect(attempt).toMatchObject({
      outcome: 'up',
      response: { status: 200, bodyBytes: null, bodySha256: null },
    });
    const packed = answer(['Content-Encoding: gzip'], gzipSync(Buffer.alloc(300_000)));
    expect((await probeBytes(packed, { http })).outcome).toBe('up');
  });

  it('must fit the limit once an assertion needs it', async () => {
    for (const assertion of ['size < 9kB', 'body contains "x"', `sha256 != ${'0'.repeat(64)}`]) {
      const attempt = await probeBytes(large, { http, assertions: [assertion] });
      expect(wordFor(attempt), assertion).toBe('body_too_large');
    }
  });

  it('may compress well, but must fit the limit when unpacked', async () => {
    const slots = Array.from({ length: 4_000 }, () => ({ free: true, price: null }));
    const packed = answer(
      ['Content-Encoding: gzip'],
      gzipSync(JSON.stringify({ ok: true, slots })),
    );
    const assertions = ['json($.ok) == true'];
    expect((await probeBytes(packed, { assertions })).failure).toBeNull();
    const limited = await probeBytes(packed, { assertions, http: { maxBodyBytes: 100_000 } });
    expect(wordFor(limited)).toBe('body_too_large');
  });

  it('is skipped for a stream', async () => {
    const events: Behaviour = (socket) =>
      socket.once('data', () =>
        socket.write(`${OK}content-type: text/event-stream\r\n\r\ndata: 1\n\n`),
      );
    // A probe that waited for the end of this body would time out, or warn that it is unfinished.
    expect(await probeBytes(events)).toMatchObject({
      outcome: 'up',
      response: { bodyBytes: null },
      warnings: [],
    });
  });

  it.each([
    ['a page that never begins', 'content-type: text/html\r\ntransfer-encoding: chunked\r\n\r\n'],
    [
      'JSON that stops halfway',
      'content-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n1\r\n{\r\n',
    ],
    ['a page that is never closed', 'content-type: text/html\r\n\r\n<html>'],
  ])('times out for %s, as in curl', { tags: 'scenario' }, async (_what, rest) => {
    const target = await using(
      startRawTarget((socket) => socket.once('data', () => socket.write(`${OK}${rest}`))),
    );
    const url = `http://127.0.0.1:${target.port}/`;
    const [attempt, [curl]] = await Promise.all([
      probeAt({ url }, { withinMs: 400 }),
      askCurl([{ url, options: ['max-time = 0.4'] }]),
    ]);
    expect(curl?.exitCode).toBe(28);
    expect([attempt.outcome, wordFor(attempt)]).toEqual(['down', 'read_timeout']);
  });

  it('must be complete if its length was declared', async () => {
    const cut = `${OK}content-length: 9\r\n\r\nabc`;
    expect(wordFor(await probeBytes(cut))).toBe('read_reset');
    // Some servers declare the decompressed length.
    const packed = gzipSync('x'.repeat(500));
    const lines = ['Content-Encoding: gzip', 'Content-Length: 500'];
    expect(wordFor(await probeBytes(answer(lines, packed)))).toBe('up');
    lines[1] = 'Content-Length: 499';
    expect(wordFor(await probeBytes(answer(lines, packed)))).toBe('read_reset');
  });
});

describe('the charset', () => {
  const cafe = Buffer.from('<meta charset="iso-8859-1"><p>café</p>', 'latin1');
  it.each<[from: string, type: string, content: Buffer, text: string]>([
    ['the header', 'text/plain; charset=windows-1251', Buffer.from([0xcf, 0xf0]), 'Пр'],
    ['a byte order mark', 'text/html; charset=iso-8859-1', Buffer.from('\ufeffcafé'), 'café'],
    ['a mark of UTF-16', 'text/html', Buffer.from('\ufeffcafé', 'utf16le'), 'café'],
    ['<meta charset>', 'text/html', cafe, 'café'],
    [
      '<meta http-equiv>',
      'text/html',
      Buffer.concat([
        Buffer.from('<meta http-equiv="content-type" content="text/html; charset=shift_jis">'),
        Buffer.from([0x83, 0x65]),
      ]),
      'テ',
    ],
    ['nothing, for UTF-8', 'text/html', Buffer.from('café'), 'café'],
    ['nothing, for anything else', 'text/html', Buffer.from('café', 'latin1'), 'café'],
    [
      'the content, if its name is unknown',
      'text/html; charset=klingon',
      Buffer.from('café'),
      'café',
    ],
  ])('comes from %s', async (_, type, content, text) => {
    const { failure } = await probeBytes(answer([`Content-Type: ${type}`], content), {
      assertions: [`body contains "${text}"`],
    });
    expect(failure).toBeNull();
  });
});

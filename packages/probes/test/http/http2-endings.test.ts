/** The ways in which an HTTP/2 stream can end, written frame by frame, and what curl makes of them. */
import { constants } from 'node:http2';
import { because } from '@trustmonitor/testkit';
import { makeAuthority, makeCertificate, startTlsTarget } from '@trustmonitor/testkit/targets';
import type { TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import { askCurl } from '../support/differential/curl.ts';
import { probeAt, using, wordFor } from '../support/probing.ts';
import { programOf } from '../support/servers.ts';

const { NGHTTP2_CANCEL, NGHTTP2_HTTP_1_1_REQUIRED, NGHTTP2_INTERNAL_ERROR } = constants;
const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, goAway: 7 };
const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4];
const PREFACE_BYTES = 24;

/** RFC 9113 section 4.1. */
function frame(type: number, flags: number, stream: number, payload = Buffer.alloc(0)): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, stream]);
  head.writeUIntBE(payload.length, 0, 3);
  return Buffer.concat([head, payload]);
}

/** As literals (RFC 7541 section 6.2.2). */
function fields(all: Record<string, string>, flags = 0): Buffer {
  const literal = (text: string) => [text.length, ...Buffer.from(text)];
  const bytes = Object.entries(all).flatMap((pair) => [0, ...pair.flatMap(literal)]);
  return frame(TYPE.headers, END_HEADERS | flags, 1, Buffer.from(bytes));
}

const head = (length?: number) =>
  fields({ ':status': '200', ...(length !== undefined && { 'content-length': `${length}` }) });
const data = (flags = 0, bytes = 60) => frame(TYPE.data, flags, 1, Buffer.alloc(bytes, 'a'));
const reset = (code: number) => frame(TYPE.reset, 0, 1, Buffer.from([0, 0, 0, code]));
const goAway = (code: number, last = 1) =>
  frame(TYPE.goAway, 0, 0, Buffer.from([0, 0, 0, last, 0, 0, 0, code]));

const authority = makeAuthority();
const identity = makeCertificate({ commonName: 'leaf', names: ['127.0.0.1'], issuer: authority });

function hasRequest(received: Buffer): boolean {
  for (let at = PREFACE_BYTES; at + 9 <= received.length; at += 9 + received.readUIntBE(at, 3)) {
    if (received[at + 3] === TYPE.headers) return true;
  }
  return false;
}

/** Answers the first request with these frames, and closes. Over HTTP/1.1 it answers well. */
async function serve(frames: readonly Buffer[]): Promise<string> {
  const starting = startTlsTarget(
    identity,
    (socket) => {
      const isHttp2 = (socket as TLSSocket).alpnProtocol === 'h2';
      if (isHttp2) socket.write(frame(TYPE.settings, 0, 0));
      let received = Buffer.alloc(0);
      socket.on('data', (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        if (socket.writableEnded) return;
        if (!isHttp2) socket.end('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n');
        else if (hasRequest(received))
          socket.end(Buffer.concat([frame(TYPE.settings, ACK, 0), ...frames]));
      });
    },
    { ALPNProtocols: ['h2', 'http/1.1'] },
  );
  return `https://127.0.0.1:${(await using(starting)).port}/`;
}

const probe = (url: string, version: '2' | 'auto') =>
  probeAt({ url, http: { version, tls: { ca: authority.certificate } } });

type Ending = readonly [name: string, word: string, frames: readonly Buffer[]];

const ENDINGS: readonly Ending[] = [
  ['END_STREAM', 'up', [head(), data(END_STREAM)]],
  ['END_STREAM after the declared length', 'up', [head(60), data(), data(END_STREAM, 0)]],
  [
    'END_STREAM after many frames',
    'up',
    [head(), ...Array<Buffer>(4).fill(data(0, 15_000)), data(END_STREAM)],
  ],
  ['END_STREAM with the head', 'up', [fields({ ':status': '204' }, END_STREAM)]],
  ['trailers', 'up', [head(), data(), fields({ digest: 'a' }, END_STREAM)]],
  ['a reset after END_STREAM', 'up', [head(), data(END_STREAM), reset(0)]],
  ['END_STREAM after GOAWAY', 'up', [head(), goAway(0), data(END_STREAM)]],
  ['a close without a length', 'read_reset', [head(), data()]],
  ['a close before the length', 'read_reset', [head(5_000), data()]],
  ['a close after the head', 'read_reset', [head()]],
  ['a close after GOAWAY', 'read_reset', [head(), data(), goAway(0)]],
  ['GOAWAY with an error', 'read_reset', [head(), data(), goAway(NGHTTP2_INTERNAL_ERROR)]],
  ['a reset with CANCEL', 'read_reset', [head(), data(), reset(NGHTTP2_CANCEL)]],
  ['a reset with an error', 'read_reset', [head(), data(), reset(NGHTTP2_INTERNAL_ERROR)]],
  ['a reset with NO_ERROR before the length', 'read_reset', [head(5_000), data(), reset(0)]],
  ['END_STREAM before the length', 'protocol_error', [head(5_000), data(END_STREAM)]],
];

/** curl may judge these otherwise. The last two are as in Chromium. */
const DISPUTED: readonly Ending[] = [
  ['a close after the declared length', 'read_reset', [head(60), data()]],
  ['a reset with NO_ERROR', 'up', [head(), data(), reset(0)]],
  ['END_STREAM beyond the length', 'up', [head(10), data(END_STREAM)]],
];

test.each([...ENDINGS, ...DISPUTED])('%s is %s', async (_, word, frames) => {
  expect(wordFor(await probe(await serve(frames), '2'))).toBe(word);
});

test.skipIf(because('curl is missing', programOf('curl') === null))(
  'curl accepts the same endings',
  { tags: 'scenario' },
  async () => {
    const urls = await Promise.all(ENDINGS.map(([, , frames]) => serve(frames)));
    const answers = await askCurl(urls.map((url) => ({ url, options: ['insecure', 'http2'] })));
    const accepted = ENDINGS.filter((_, i) => answers[i]?.exitCode === 0).map(([name]) => name);
    expect(accepted).toEqual(ENDINGS.filter(([, word]) => word === 'up').map(([name]) => name));
  },
);

test.each([
  ['a reset', reset(NGHTTP2_HTTP_1_1_REQUIRED)],
  ['GOAWAY', goAway(NGHTTP2_HTTP_1_1_REQUIRED, 0)],
])('`auto` falls back if %s asks for HTTP/1.1, and `2` does not', async (_, refusal) => {
  const url = await serve([refusal]);
  expect(await probe(url, 'auto')).toMatchObject({
    outcome: 'up',
    response: { httpVersion: '1.1' },
  });
  expect((await probe(url, '2')).failure?.detail).toContain('write `version: auto`');
});

/** The odd HTTP/1 responses as a gateway passes them on, and oddities that only HTTP/2 has, given to the probe and to Chromium. */
import type { Socket } from 'node:net';
import { constants, zstdCompressSync } from 'node:zlib';
import { makeCertificate, startTlsTarget } from '@trustmonitor/testkit/targets';
import { FrameReader } from '../../../../src/http/http2/frames.ts';
import { FieldDecoder } from '../../../../src/http/http2/hpack.ts';
import { probeAt } from '../../probing.ts';
import { askChromium } from '../browser.ts';
import { type Comparison, type Generator, Random } from '../generator.ts';
import { ALL_NAMES, behavioursOf, DOWN, seen } from './http-responses.ts';
import type { Draft } from './odd-responses.ts';

type Field = readonly [name: string, value: string];
/** Its type, flags and payload. */
type Frame = readonly [number, number, Buffer];

const [DATA, HEADERS, RESET, SETTINGS, CONTINUATION] = [0, 1, 3, 4, 9];
const [END_STREAM, ACK, END_HEADERS, PADDED, PRIORITY] = [1, 1, 4, 8, 32];
const PREFACE_BYTES = 24;
const MAX_IN_BROWSER = 300;
const PAGE = Buffer.from('Welcome to the shop');
const OK: Field = [':status', '200'];

/** RFC 7541 section 5.2. */
function literal(text: string): number[] {
  const length = [Math.min(text.length, 127)];
  let rest = text.length - 127;
  for (; rest >= 128; rest >>= 7) length.push((rest & 127) | 128);
  return [...length, ...(rest >= 0 ? [rest] : []), ...Buffer.from(text, 'latin1')];
}

const blockOf = (fields: readonly Field[]): Buffer =>
  Buffer.from(fields.flatMap((field) => [0, ...field.flatMap(literal)]));

const cut = (bytes: Buffer, size = 16_384): Buffer[] =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  );

const head = (fields: readonly Field[], flags = 0): Frame[] =>
  cut(blockOf(fields)).map((part, i, all) => [
    i === 0 ? HEADERS : CONTINUATION,
    (i === 0 ? flags : 0) | (i === all.length - 1 ? END_HEADERS : 0),
    part,
  ]);

const body = (content: Buffer, size?: number): Frame[] => [
  ...cut(content, size).map((part): Frame => [DATA, 0, part]),
  [DATA, END_STREAM, Buffer.alloc(0)],
];

const withFields = (...fields: Field[]): Frame[] => [...head([OK, ...fields]), ...body(PAGE)];
const unfinished: Frame[] = [...head([OK]), [DATA, 0, PAGE]];
const reset = (code: number): Frame => [RESET, 0, Buffer.from([0, 0, 0, code])];
const padded = (payload: Buffer) => Buffer.concat([Buffer.from([3]), payload, Buffer.alloc(3)]);

/** The window is declared in the byte after the frame's descriptor (RFC 8878 section 3.1.1.1.2). */
function inZstd(windowLog: number): Frame[] {
  const long = Buffer.from(PAGE.toString().repeat(100));
  const packed = zstdCompressSync(long, { params: { [constants.ZSTD_c_contentSizeFlag]: 0 } });
  packed[5] = (windowLog - 10) << 3;
  return [
    ...head([OK, ['content-type', 'text/html'], ['content-encoding', 'zstd']]),
    ...body(packed),
  ];
}

const OWN_ODDITIES: Readonly<Record<string, readonly Frame[]>> = {
  'a name in capitals': withFields(['X-Note', 'one']),
  'a line feed in a value': withFields(['x-note', 'one\n two']),
  'a tab in a value': withFields(['x-note', 'one\ttwo']),
  'a value in Latin-1': withFields(['x-note', 'gr\xfcn']),
  'DEL in a value': withFields(['x-note', 'one\x7ftwo']),
  'spaces around a value': withFields(['x-note', ' one ']),
  'a connection header': withFields(['connection', 'close']),
  'an upgrade header': withFields(['upgrade', 'h2,h2c']),
  'a keep-alive header': withFields(['keep-alive', 'timeout=5']),
  'two locations': withFields(['location', '/a'], ['location', '/b']),
  'an unknown pseudo-header': withFields([':note', 'one']),
  'a late pseudo-header': [...head([['server', 'test'], OK]), ...body(PAGE)],
  'no :status': [...head([['server', 'test']]), ...body(PAGE)],
  'a reason in :status': [...head([[':status', '200 OK']]), ...body(PAGE)],
  'content without a head': body(PAGE),
  'only a head': head([OK], END_STREAM),
  trailers: [...unfinished, ...head([['x-sum', '1']], END_STREAM)],
  padding: [
    [
      HEADERS,
      END_HEADERS | PADDED | PRIORITY,
      padded(Buffer.concat([Buffer.alloc(5), blockOf([OK])])),
    ],
    [DATA, END_STREAM | PADDED, padded(PAGE)],
  ],
  'an unknown frame': [[0x77, 0, PAGE], ...withFields()],
  'headers that do not decompress': [[HEADERS, END_HEADERS, Buffer.from([0xfe])], ...body(PAGE)],
  'a head of 300 kB': withFields(
    ...Array.from({ length: 5 }, (_, i): Field => [`x-${i}`, 'y'.repeat(60_000)]),
  ),
  'a reset without an error': [...unfinished, reset(0)],
  'a reset with an error': [...unfinished, reset(2)],
  'a reset before the head': [reset(0)],
  'zstd with a window of 8 MB': inZstd(23),
  'zstd with a window of 16 MB': inZstd(24),
};

function translate({ before, statusLine, headers, content, pieces }: Draft): Frame[] {
  const interim = [...before.matchAll(/ (1\d\d) /g)].flatMap(([, status = '']) =>
    head([[':status', status]]),
  );
  const fields = headers
    .filter((line) => line !== 'Connection: close')
    .flatMap((line) => line.split(/\r\n(?!\t)/))
    .map((line): Field => {
      const [name = '', ...rest] = line.split(':');
      return [name.replaceAll(/[A-Z]/g, (one) => one.toLowerCase()), rest.join(':').trim()];
    });
  const [, status = ''] = statusLine.split(/ +/);
  return [
    ...interim,
    ...head([[':status', status], ...fields]),
    ...body(content, pieces ?? undefined),
  ];
}

function encode([type, flags, payload]: Frame, stream: number): Buffer {
  const header = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0]);
  header.writeUIntBE(payload.length, 0, 3);
  header.writeUInt32BE(stream, 5);
  return Buffer.concat([header, payload]);
}

/** Requests are read with the probe's own parser, which thereby meets Chromium's compression. */
function serve(socket: Socket, responses: readonly (readonly Frame[])[]): void {
  const [reader, decoder] = [new FrameReader(), new FieldDecoder()];
  let skipped = 0;
  socket.setNoDelay().write(encode([SETTINGS, 0, Buffer.alloc(0)], 0));
  socket.on('data', (chunk: Buffer) => {
    const start = Math.min(chunk.length, PREFACE_BYTES - skipped);
    skipped += start;
    for (const { type, flags, stream, payload } of reader.read(chunk.subarray(start))) {
      if (type === SETTINGS && flags === 0)
        socket.write(encode([SETTINGS, ACK, Buffer.alloc(0)], 0));
      if (type !== HEADERS) continue;
      const path = new Map(decoder.decode(payload)).get(':path') ?? '';
      const frames = responses[Number(path.slice(1))] ?? withFields();
      socket.write(Buffer.concat(frames.map((frame) => encode(frame, stream))));
    }
  });
}

export const http2Responses: Generator = {
  name: 'HTTP/2 responses',
  share: 0.4,
  async compare(seed, count) {
    const drafted = behavioursOf(
      new Random(seed),
      Math.max(ALL_NAMES.length, Math.min(count, MAX_IN_BROWSER)),
    );
    const behaviours = [
      ...Object.entries(OWN_ODDITIES).map(([name, frames]) => ({ oddities: [name], frames })),
      ...drafted.map(({ oddities, draft }) => ({ oddities, frames: translate(draft) })),
    ];
    const responses = behaviours.map(({ frames }) => frames);
    const identity = makeCertificate({ commonName: 'shop', names: ['127.0.0.1'] });
    const target = await startTlsTarget(identity, (socket) => serve(socket, responses), {
      ALPNProtocols: ['h2'],
    });
    try {
      const urlOf = (path: number | string): string => `https://127.0.0.1:${target.port}/${path}`;
      const byChromium = await askChromium([urlOf('plain'), ...behaviours.map((_, i) => urlOf(i))]);
      const comparisons: Comparison[] = [];
      for (const [i, { oddities }] of behaviours.entries()) {
        const http = { version: '2', tls: { ca: identity.certificate } } as const;
        const attempt = await probeAt({ url: urlOf(i), http, assertions: ['status < 1000'] });
        const { status, bodySha256 } = attempt.response!;
        const shown = byChromium?.[i + 1];
        const theirs = shown ? seen(shown.status, Buffer.from(shown.content, 'base64')) : DOWN;
        comparisons.push({
          oddities: ['over HTTP/2', ...oddities],
          ours: attempt.outcome === 'up' ? { status, sha256: bodySha256 } : DOWN,
          theirs: shown === undefined ? {} : { chromium: theirs },
          notes: attempt.failure?.detail ?? '',
        });
      }
      return comparisons;
    } finally {
      await target.close();
    }
  },
};

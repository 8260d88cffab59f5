/** HTTP/1 responses that are odd in named ways, each of which some server on the web sends. */
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import type { Random } from '../generator.ts';

/** A response while it is put together, from its content outwards. */
export interface Draft {
  statusLine: string;
  headers: string[];
  content: Buffer;
  /** What comes before the status line. */
  before: string;
  lineEnding: string;
  /** Bytes per packet; null for all at once. */
  pieces: number | null;
  /** Nothing more comes, and the connection stays open. */
  staysOpen: boolean;
}

type Oddity = (draft: Draft, random: Random) => void;

const packed =
  (name: string, pack: (content: Buffer) => Buffer): Oddity =>
  (draft) => {
    draft.headers.push(`Content-Encoding: ${name}`);
    draft.content = pack(draft.content);
  };
const line =
  (text: string): Oddity =>
  (draft, random) => {
    draft.headers.splice(Math.floor(random.next() * draft.headers.length), 0, text);
  };
const statusLine =
  (text: string): Oddity =>
  (draft) =>
    (draft.statusLine = text);

const sized =
  (name: string, value: (length: number) => string | number): Oddity =>
  (draft) => {
    draft.headers.push(`${name}: ${value(draft.content.length)}`);
  };

/** Chunks of a few bytes, with each size line as `sizeLine` writes it. */
function chunked(
  draft: Draft,
  sizeLine: (size: string) => string = (size) => size,
  end = '0\r\n\r\n',
): void {
  const parts: Buffer[] = [];
  for (let from = 0; from < draft.content.length; from += 40) {
    const chunk = draft.content.subarray(from, from + 40);
    parts.push(
      Buffer.from(`${sizeLine(chunk.length.toString(16))}\r\n`),
      chunk,
      Buffer.from('\r\n'),
    );
  }
  draft.content = Buffer.concat([...parts, Buffer.from(end)]);
}

const chunkedWith =
  (coding: string, ...how: [sizeLine?: (size: string) => string, end?: string]): Oddity =>
  (draft) => {
    draft.headers.push(`Transfer-Encoding: ${coding}`);
    chunked(draft, ...how);
  };

/** Applied in order, at most one from each group. */
export const ODDITIES: readonly Readonly<Record<string, Oddity>>[] = [
  {
    gzip: packed('gzip', gzipSync),
    'gzip in capitals': packed('GZIP', gzipSync),
    'x-gzip': packed('x-gzip', gzipSync),
    deflate: packed('deflate', deflateSync),
    'raw deflate': packed('deflate', deflateRawSync),
    brotli: packed('br', brotliCompressSync),
    'gzip in gzip': packed('gzip, gzip', (content) => gzipSync(gzipSync(content))),
    'gzip in several members': packed('gzip', (content) =>
      Buffer.concat([gzipSync(content.subarray(0, 9)), gzipSync(content.subarray(9))]),
    ),
    'gzip without its last bytes': packed('gzip', (content) => gzipSync(content).subarray(0, -8)),
    'gzip with a wrong checksum': packed('gzip', (content) => {
      const data = gzipSync(content);
      data.writeUInt32LE(0, data.length - 8);
      return data;
    }),
    'gzip with something behind it': packed('gzip', (content) =>
      Buffer.concat([gzipSync(content), Buffer.from('\n')]),
    ),
    'gzip that is plain text': packed('gzip', (content) => content),
    'deflate that is plain text': packed('deflate', (content) => content),
    'brotli that is plain text': packed('br', (content) => content),
    'content encoding identity': packed('identity', (content) => content),
    'content encoding none': packed('none', (content) => content),
    'an unknown content encoding': packed('utf-8', (content) => content),
  },
  {
    'no length': () => undefined,
    'the length twice': (draft) => {
      sized('Content-Length', (length) => length)(draft, undefined as never);
      sized('content-length', (length) => length)(draft, undefined as never);
    },
    'the length twice in a line': sized('Content-Length', (length) => `${length}, ${length}`),
    'two different lengths': (draft) =>
      draft.headers.push(`Content-Length: ${draft.content.length}`, 'Content-Length: 3'),
    'a length with a space before the colon': sized('Content-Length ', (length) => length),
    'a length that is no number': sized('Content-Length', () => 'unknown'),
    'an empty length': sized('Content-Length', () => ''),
    'more length than content': sized('Content-Length', (length) => length + 7),
    'less length than content': sized('Content-Length', (length) => length - 7),
    chunks: chunkedWith('chunked'),
    'chunks in capitals': chunkedWith('CHUNKED'),
    'chunks with extensions': chunkedWith('chunked', (size) => `${size};name="value"`),
    'chunk sizes with spaces': chunkedWith('chunked', (size) => `${size}  `),
    'chunk sizes with zeros': chunkedWith('chunked', (size) => `0000${size.toUpperCase()}`),
    'chunk sizes that are no numbers': chunkedWith('chunked', (size) => `0x${size}`),
    'chunks with trailers': chunkedWith('chunked', undefined, '0\r\nX-Sum: 1\r\n\r\n'),
    'chunks without the last line': chunkedWith('chunked', undefined, '0\r\n'),
    'chunks without an end': chunkedWith('chunked', undefined, ''),
    'chunks that are not there': (draft) => draft.headers.push('Transfer-Encoding: chunked'),
    'chunks beside a length': (draft) => {
      draft.headers.push(`Content-Length: ${draft.content.length}`);
      chunkedWith('chunked')(draft, undefined as never);
    },
    'chunks beside two lengths': (draft) => {
      draft.headers.push('Content-Length: 3', 'Content-Length: 4');
      chunkedWith('chunked')(draft, undefined as never);
    },
    'chunks named twice': (draft) => {
      draft.headers.push('Transfer-Encoding: chunked');
      chunkedWith('chunked')(draft, undefined as never);
    },
    'gzip as a transfer encoding': (draft) => {
      draft.content = gzipSync(draft.content);
      chunkedWith('gzip, chunked')(draft, undefined as never);
    },
    'transfer encoding identity': (draft) => {
      draft.headers.push(`Content-Length: ${draft.content.length}`, 'Transfer-Encoding: identity');
    },
    'an unknown transfer encoding': (draft) => {
      draft.headers.push(`Content-Length: ${draft.content.length}`, 'Transfer-Encoding: foo');
    },
  },
  {
    'HTTP/1.0': (draft) => (draft.statusLine = draft.statusLine.replace('1.1', '1.0')),
    'HTTP/2 in the status line': statusLine('HTTP/2 200 OK'),
    'HTTP/1.2': statusLine('HTTP/1.2 200 OK'),
    'http in small letters': statusLine('http/1.1 200 ok'),
    'no reason': statusLine('HTTP/1.1 200'),
    'a reason in UTF-8': statusLine(Buffer.from('HTTP/1.1 200 Schön').toString('latin1')),
    'two spaces before the status': statusLine('HTTP/1.1  200 OK'),
    'no status': statusLine('HTTP/1.1 OK'),
    'a status of two digits': statusLine('HTTP/1.1 20 OK'),
    'status 299': statusLine('HTTP/1.1 299 Fine'),
    'status 404': statusLine('HTTP/1.1 404 Not Found'),
    'status 500': statusLine('HTTP/1.1 500 Oops'),
    'status 700': statusLine('HTTP/1.1 700 Odd'),
  },
  {
    'a header without a colon': line('X-Powered-By PHP'),
    'a space before the colon': line('X-Frame-Options : SAMEORIGIN'),
    'a space in a name': line('Strict Transport: 1'),
    'a header without a name': line(': nothing'),
    'a name in UTF-8': line(Buffer.from('X-Größe: 1').toString('latin1')),
    'a folded header': line('Content-Security-Policy: default-src self;\r\n\tscript-src self'),
    'a control character in a cookie': line('Set-Cookie: visitor=\x01xAbC; path=/'),
    'a carriage return in a header': line('X-Note: one\rtwo'),
    'a zero byte in a header': line('X-Note: one\0two'),
    'an empty header': line('X-Empty:'),
    'a header of 60 kB': line(`X-Large: ${'y'.repeat(60_000)}`),
    '700 headers': line(Array.from({ length: 700 }, (_, i) => `X-${i}: y`).join('\r\n')),
    'names of methods of objects': line('__proto__: x\r\nconstructor: y\r\ntoString: z'),
    'two dispositions': line('Content-Disposition: inline\r\nContent-Disposition: inline; a=b'),
  },
  {
    'lines that end in a line feed': (draft) => (draft.lineEnding = '\n'),
    'an empty line first': (draft) => (draft.before = '\r\n'),
    'early hints': (draft) => (draft.before = 'HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n'),
    'a dozen interim responses': (draft) =>
      (draft.before = 'HTTP/1.1 102 Processing\r\n\r\n'.repeat(12)),
  },
  {
    'single bytes': (draft) => (draft.pieces = 1),
    'pieces of 7 bytes': (draft) => (draft.pieces = 7),
  },
];

/** Builds a response with the named oddities. */
export function draftOf(content: string, names: ReadonlySet<string>, random: Random): Draft {
  const draft: Draft = {
    statusLine: 'HTTP/1.1 200 OK',
    headers: ['Server: test', 'Content-Type: text/plain', 'Connection: close'],
    content: Buffer.from(content),
    before: '',
    lineEnding: '\r\n',
    pieces: null,
    staysOpen: false,
  };
  const [, framings] = ODDITIES;
  for (const group of ODDITIES) {
    const found = Object.entries(group).find(([name]) => names.has(name));
    if (found !== undefined) found[1](draft, random);
    else if (group === framings) draft.headers.push(`Content-Length: ${draft.content.length}`);
  }
  return draft;
}

export function bytesOf({
  before,
  statusLine: first,
  headers,
  lineEnding,
  content,
}: Draft): Buffer {
  const head = [first, ...headers, '', ''].join('\r\n').replaceAll('\r\n', lineEnding);
  return Buffer.concat([Buffer.from(before + head, 'latin1'), content]);
}

/** The compression of headers in HTTP/2 (RFC 7541). Fields are returned as they were sent, valid or not. */
import { describeExcess, INPUT_LIMITS } from '@trustmonitor/protocol';
import { MAX_HEAD_BYTES } from '../exchange.ts';
import { malformed } from './failure.ts';
import { decodeHuffman } from './huffman.ts';

export type Field = readonly [name: string, value: string];

const MAX_FIELDS = INPUT_LIMITS['header-lines'].value;
/** The default, which the client does not change. */
const TABLE_BYTES = 4_096;

/** Appendix A. */
const STATIC_TABLE: readonly Field[] = [
  [':authority', ''],
  ...listValues(':method', 'GET POST'),
  ...listValues(':path', '/ /index.html'),
  ...listValues(':scheme', 'http https'),
  ...listValues(':status', '200 204 206 304 400 404 500'),
  ['accept-charset', ''],
  ['accept-encoding', 'gzip, deflate'],
  ...`accept-language accept-ranges accept access-control-allow-origin age allow authorization cache-control
    content-disposition content-encoding content-language content-length content-location content-range content-type
    cookie date etag expect expires from host if-match if-modified-since if-none-match if-range if-unmodified-since
    last-modified link location max-forwards proxy-authenticate proxy-authorization range referer refresh retry-after
    server set-cookie strict-transport-security transfer-encoding user-agent vary via www-authenticate`
    .split(/\s+/)
    .map((name): Field => [name, '']),
];

function listValues(name: string, values: string): Field[] {
  return values.split(' ').map((value) => [name, value]);
}

/** Section 4.1. */
const sizeOf = ([name, value]: Field): number => name.length + value.length + 32;

const undecodable = (): Error => malformed('the headers do not decompress');

/** As literals that are never indexed: a check sends too few requests for compression to pay. */
export function encodeFields(fields: readonly Field[]): Buffer {
  const NEVER_INDEXED = '\x10';
  const text = fields.map(([name, value]) => NEVER_INDEXED + literal(name) + literal(value));
  return Buffer.from(text.join(''), 'latin1');
}

/** UTF-8, with one character for each byte. */
function literal(text: string): string {
  const bytes = /[^\0-\x7f]/.test(text) ? Buffer.from(text).toString('latin1') : text;
  if (bytes.length < 127) return String.fromCharCode(bytes.length) + bytes;
  let length = '\x7f';
  let rest = bytes.length - 127;
  for (; rest >= 128; rest >>= 7) length += String.fromCharCode((rest & 127) | 128);
  return length + String.fromCharCode(rest) + bytes;
}

/** One for each connection, which must give it every block in order. */
export class FieldDecoder {
  /** The newest first. */
  readonly #table: Field[] = [];
  #tableBytes = 0;
  #limitBytes = TABLE_BYTES;

  decode(data: Buffer): Field[] {
    const block = new Block(data);
    const fields: Field[] = [];
    let bytes = 0;
    while (!block.isRead) {
      const field = this.#readField(block);
      if (field === null) continue;
      bytes += sizeOf(field);
      if (bytes > MAX_HEAD_BYTES) throw malformed(describeExcess('header-bytes'));
      if (fields.push(field) > MAX_FIELDS) throw malformed(describeExcess('header-lines'));
    }
    return fields;
  }

  /** Section 6. Null for a new size of the table. */
  #readField(block: Block): Field | null {
    const kind = block.peek();
    if (kind >= 0x80) return this.#find(block.readInteger(7));
    if (kind >= 0x20 && kind < 0x40) {
      this.#limitBytes = block.readInteger(5);
      if (this.#limitBytes > TABLE_BYTES) throw undecodable();
      this.#evict();
      return null;
    }
    const isIndexed = kind >= 0x40;
    const index = block.readInteger(isIndexed ? 6 : 4);
    const field: Field = [index === 0 ? block.readText() : this.#find(index)[0], block.readText()];
    if (isIndexed) {
      this.#table.unshift(field);
      this.#tableBytes += sizeOf(field);
      this.#evict();
    }
    return field;
  }

  #find(index: number): Field {
    const field = STATIC_TABLE[index - 1] ?? this.#table[index - 1 - STATIC_TABLE.length];
    if (field === undefined) throw undecodable();
    return field;
  }

  #evict(): void {
    while (this.#tableBytes > this.#limitBytes)
      for (const oldest of this.#table.splice(-1)) this.#tableBytes -= sizeOf(oldest);
  }
}

/** Reads the primitives of section 5. */
class Block {
  readonly #data: Buffer;
  #at = 0;

  constructor(data: Buffer) {
    this.#data = data;
  }

  get isRead(): boolean {
    return this.#at >= this.#data.length;
  }

  peek(): number {
    const byte = this.#data[this.#at];
    if (byte === undefined) throw undecodable();
    return byte;
  }

  readInteger(prefixBits: number): number {
    const full = 2 ** prefixBits - 1;
    let value = this.#readByte() & full;
    if (value < full) return value;
    for (let shift = 0; shift <= 21; shift += 7) {
      const byte = this.#readByte();
      value += (byte & 127) << shift;
      if (byte < 128) return value;
    }
    throw undecodable();
  }

  readText(): string {
    const isCoded = this.peek() >= 0x80;
    const length = this.readInteger(7);
    const bytes = this.#data.subarray(this.#at, (this.#at += length));
    const text = isCoded ? decodeHuffman(bytes) : bytes.toString('latin1');
    if (text === null || bytes.length < length) throw undecodable();
    return text;
  }

  #readByte(): number {
    const byte = this.peek();
    this.#at += 1;
    return byte;
  }
}

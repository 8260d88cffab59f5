/**
 * Lists the attachments of a PDF (ISO 32000-1, 7.11.4), also after another program has saved it. Nothing is rendered.
 *
 * It reads the objects in order, and ignores the cross-reference table. So if an update replaces an attachment, both
 * versions are listed, and a genuine one does not stand in for the forged one that a viewer offers.
 */
import { malformed } from '../errors.ts';
import { MAX_BUNDLE_BYTES } from '../limits.ts';
import type { Budget, Entry } from './budget.ts';
import {
  damagedPdf,
  decodeString,
  PdfScanner,
  Reference,
  spell,
  type Dictionary,
  type Value,
} from './pdf-syntax.ts';

interface Stream {
  readonly id: number;
  readonly dictionary: Dictionary;
  readonly data: Uint8Array;
}

const ZLIB_HEADER_BYTES = 2;
/** Viewers look for the end marker this far back. */
const TAIL_BYTES = 1_024;

/** Some servers put blank lines or a byte order mark before a download. */
export const isPdf = (bytes: Uint8Array): boolean =>
  /^(?:\xef\xbb\xbf)?\s*%PDF-/.test(spell(bytes));

/** Throws `message.malformed` or `input.too_large`. */
export function listAttachments(pdf: Uint8Array, budget: Budget): Entry[] {
  if (!spell(pdf.subarray(-TAIL_BYTES)).includes('%%EOF')) throw damagedPdf();
  const names = new Map<number, string | null>();
  const streams = scan(pdf, names, budget);
  for (const stream of streams) {
    if (stream.dictionary.get('/Type') === '/ObjStm') scan(decode(stream, budget), names, budget);
  }
  const attached = streams.filter(
    ({ id, dictionary }) => names.has(id) || dictionary.get('/Type') === '/EmbeddedFile',
  );
  const found = new Set(attached.map(({ id }) => id));
  if ([...names.keys()].some((id) => !found.has(id))) throw damagedPdf();
  return attached.map((stream, i) => {
    budget.countFile();
    return {
      name: names.get(stream.id) ?? `attachment-${i + 1}.json`,
      read: () => decode(stream, budget),
    };
  });
}

/** Returns the streams, and adds the attachments that file specifications name to `names`. */
function scan(bytes: Uint8Array, names: Map<number, string | null>, budget: Budget): Stream[] {
  const scanner = new PdfScanner(bytes, budget);
  const streams: Stream[] = [];
  // A stream follows `ID GENERATION obj DICTIONARY`.
  let recent: Value[] = [];
  for (let value = scanner.next(); value !== null; value = scanner.next()) {
    if (value === 'stream') {
      const [id, , , dictionary] = recent;
      if (typeof id !== 'number' || !(dictionary instanceof Map)) throw damagedPdf();
      streams.push({ id, dictionary, data: scanner.stream(dictionary.get('/Length')) });
    }
    if (value instanceof Map && value.has('/Encrypt')) {
      throw malformed(
        'the PDF is encrypted: save its attachments with a PDF reader, and verify those',
      );
    }
    collectNames(value, names);
    recent = [...recent.slice(-3), value];
  }
  return streams;
}

function collectNames(value: Value, names: Map<number, string | null>): void {
  if (!(value instanceof Map || Array.isArray(value))) return;
  for (const inner of value.values()) collectNames(inner, names);
  if (Array.isArray(value)) return;
  const [files, name] = [value.get('/EF'), value.get('/UF') ?? value.get('/F')];
  if (!(files instanceof Map)) return;
  const text = name instanceof Uint8Array ? decodeString(name) : null;
  for (const file of files.values()) if (file instanceof Reference) names.set(file.id, text);
}

function decode({ dictionary, data }: Stream, budget: Budget): Uint8Array {
  const filter = dictionary.get('/Filter') ?? [];
  const [first, second] = Array.isArray(filter) ? filter : [filter];
  if (first === undefined) return data;
  if (first === '/FlateDecode' && second === undefined && !dictionary.has('/DecodeParms')) {
    return budget.inflate(data.subarray(ZLIB_HEADER_BYTES), MAX_BUNDLE_BYTES);
  }
  throw malformed(
    'another program has re-encoded the PDF: save its attachments with a PDF reader, and verify those',
  );
}

/** Decodes text, detecting its charset as browsers do (HTML, "determining the character encoding"). */

import { TextDecoder } from 'node:util';

/** A byte order mark overrides any declared charset. */
const MARKS: readonly (readonly [mark: Buffer, charset: string])[] = [
  [Buffer.from([0xef, 0xbb, 0xbf]), 'utf-8'],
  [Buffer.from([0xfe, 0xff]), 'utf-16be'],
  [Buffer.from([0xff, 0xfe]), 'utf-16le'],
];
/** Browsers look for `<meta>` no further. */
const PRESCAN_BYTES = 1_024;
const META = /<meta\b[^>]*?\bcharset\s*=\s*["']?\s*([\w.:-]+)/i;
const XML = /^\s*<\?xml\b[^>]*?\bencoding\s*=\s*["']([\w.:-]+)/i;

export function decodeText(content: Buffer, contentType: string): string {
  const marked = MARKS.find(([mark]) => content.subarray(0, mark.length).equals(mark))?.[1];
  const named = marked ?? /charset\s*=\s*["']?([\w.:-]+)/i.exec(contentType)?.[1];
  const decoder = decoderFor(named) ?? decoderFor(declared(content, contentType));
  if (decoder !== null) return decoder.decode(content);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(content);
  } catch {
    // The usual charset of undeclared pages that are not UTF-8. JSON is always UTF-8 (RFC 8259).
    return new TextDecoder(/json/i.test(contentType) ? 'utf-8' : 'windows-1252').decode(content);
  }
}

/** The charset declared inside an HTML or XML document. */
function declared(content: Buffer, contentType: string): string | undefined {
  if (contentType !== '' && !/html|xml/i.test(contentType)) return undefined;
  const start = content.toString('latin1', 0, PRESCAN_BYTES);
  const charset = (META.exec(start) ?? XML.exec(start))?.[1];
  // A declaration that is readable as ASCII cannot be in UTF-16.
  return charset?.replace(/^utf-16.*$/i, 'utf-8');
}

/** Null for a charset that is not named or not known. */
function decoderFor(charset: string | undefined): TextDecoder | null {
  if (charset === undefined) return null;
  try {
    return new TextDecoder(charset);
  } catch {
    return null;
  }
}

/** Invalid escapes leave the text unchanged. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

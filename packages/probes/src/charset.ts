/** Decodes text as browsers do. */
import { isUtf8 } from 'node:buffer';
import { decodeBuffer } from 'encoding-sniffer';

const BYTE_ORDER_MARK_BYTES = 3;
/** Browsers read this far for a `<meta>` element, or to the end of the head if that is later. */
const PRESCAN_BYTES = 1_024;

export function decodeText(content: Buffer, contentType: string): string {
  const label = /charset\s*=\s*["']?([\w.:-]+)/i.exec(contentType)?.[1];
  const isMarkup = contentType === '' || /html|xml/i.test(contentType);
  try {
    return decodeBuffer(content, {
      ...(label !== undefined && { transportLayerEncodingLabel: label }),
      maxBytes: isMarkup ? Math.max(PRESCAN_BYTES, findEndOfHead(content)) : BYTE_ORDER_MARK_BYTES,
      // JSON is always UTF-8 (RFC 8259).
      defaultEncoding: /json/i.test(contentType) || isUtf8(content) ? 'utf-8' : 'windows-1252',
    });
  } catch (error) {
    // The standard has no decoder for a few unsafe charsets, such as ISO-2022-KR. Browsers show this character alone.
    if (error instanceof RangeError) return '\uFFFD';
    throw error;
  }
}

/** -1 for a document without a head. */
const findEndOfHead = (content: Buffer): number =>
  content.toString('latin1').search(/<\/head[\s>]|<body[\s>]/i);

/** Invalid escapes leave the text unchanged. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

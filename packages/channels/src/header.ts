/** Any text as the value of an HTTP header. */
import { cleanText } from '@trustmonitor/protocol';
import { cutBytes } from './text.ts';

/** Eleven characters have at most 44 bytes, so an encoded word stays within its 75 characters. */
const WORD = /.{1,11}/gsu;

/** A header carries Latin-1. Other text becomes encoded words (RFC 2047), which ntfy and mail gateways read. */
export function encodeHeader(text: string, maxBytes: number): string {
  const line = cleanText(text);
  if (/^[ -\u00FF]*$/.test(line)) return line.slice(0, maxBytes);
  // Encoding makes it up to three times as long.
  const words = cutBytes(line, maxBytes / 3).match(WORD) ?? [];
  return words.map((word) => `=?UTF-8?B?${Buffer.from(word).toString('base64')}?=`).join(' ');
}

/** Decodes an email's subject (RFC 2047) and parts (RFC 2045). */

export function readMail(raw: string): { subject: string; plain: string; html: string } {
  const folded = /^Subject:(.*(?:\r\n[ \t].*)*)/m.exec(raw)?.[1] ?? '';
  const subject = folded
    .replaceAll('\r\n', '')
    .trim()
    .replaceAll(/=\?UTF-8\?([QB])\?([^?]*)\?=(?:\s+(?==\?))?/g, (_word, kind, text: string) =>
      kind === 'B' ? fromBase64(text) : fromQuotedPrintable(text.replaceAll('_', ' ')),
    );
  return { subject, plain: partOf(raw, 'text/plain'), html: partOf(raw, 'text/html') };
}

function partOf(raw: string, type: string): string {
  const part = raw.split(/\r\n----_\S+/).find((one) => one.includes(`Content-Type: ${type}`)) ?? '';
  const body = part.slice(part.indexOf('\r\n\r\n') + 4);
  const decode = part.includes('Transfer-Encoding: base64') ? fromBase64 : fromQuotedPrintable;
  return decode(body).replaceAll('\r\n', '\n');
}

const fromBase64 = (text: string): string => Buffer.from(text, 'base64').toString();

const fromQuotedPrintable = (text: string): string =>
  text
    .replaceAll('=\r\n', '')
    .replaceAll(/(?:=[0-9A-F]{2})+/g, (bytes) =>
      Buffer.from(bytes.replaceAll('=', ''), 'hex').toString(),
    );

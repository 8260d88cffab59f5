/** Parses another tool's files, and explains syntax errors caused by invisible characters. */
import type { SourceText } from '@trustmonitor/import';
import { firstSlipIn, isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';

export function readTexts<T>(
  files: readonly SourceText[],
  read: (files: readonly SourceText[]) => T,
): T {
  try {
    return read(files);
  } catch (error) {
    const isSyntax = isTrustMonitorError(error) && /is not (?:YAML|JSON)/.test(error.message);
    throw (isSyntax ? files.map((file) => slipIn(file, error)).find(Boolean) : null) ?? error;
  }
}

function slipIn({ file, text }: SourceText, error: TrustMonitorError): TrustMonitorError | null {
  if (!error.message.startsWith(file)) return null;
  const slip = firstSlipIn(text);
  if (slip === null) return null;
  return new TrustMonitorError('input.malformed', `${file} cannot be read: ${slip.what}`, {
    where: `${file}:${slip.line}`,
    cause: error,
  });
}

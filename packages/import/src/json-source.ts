/** A JSON file of another tool. */
import { parseJsonText, TrustMonitorError } from '@trustmonitor/protocol';
import type { SourceText } from './draft.ts';

/** Throws `input.malformed`; `hint` describes the expected file. */
export function readJson({ file, text }: SourceText, hint: string): unknown {
  try {
    return parseJsonText(text, file);
  } catch (cause) {
    throw new TrustMonitorError('input.malformed', (cause as Error).message, { where: file, hint });
  }
}

export const refused = (
  where: string,
  what: string,
  hint: string,
  cause?: unknown,
): TrustMonitorError =>
  new TrustMonitorError('input.malformed', `${where} ${what}`, { where, hint, cause });

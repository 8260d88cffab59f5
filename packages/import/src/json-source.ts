/** A JSON file of another tool. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { SourceText } from './draft.ts';

/** Throws `input.malformed`; `hint` describes the expected file. */
export function readJson({ file, text }: SourceText, hint: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw refused(file, 'is not JSON', hint, cause);
  }
}

export const refused = (
  where: string,
  what: string,
  hint: string,
  cause?: unknown,
): TrustMonitorError =>
  new TrustMonitorError('input.malformed', `${where} ${what}`, { where, hint, cause });

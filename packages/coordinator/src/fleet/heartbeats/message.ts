/** Sanitises text from jobs for storage and display. */
import { withoutCredentials } from '@trustmonitor/protocol';

const MAX_CHARACTERS = 200;
// eslint-disable-next-line no-control-regex -- colours and cursor moves (ECMA-48)
const TERMINAL_CODES = /\u001b\[[0-?]*[ -/]*[@-~]/g;

/** Null when nothing is left. Control characters, which could forge lines or colours, become blanks. */
export function cleanMessage(text: string): string | null {
  const line = withoutCredentials(text.replace(TERMINAL_CODES, ''))
    .replace(/\p{Surrogate}/gu, '\ufffd')
    .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, ' ')
    .trim();
  if (line === '') return null;
  const characters = Array.from(line);
  if (characters.length <= MAX_CHARACTERS) return line;
  return `${characters.slice(0, MAX_CHARACTERS - 1).join('')}…`;
}

const MAX_LINES = 50;
const MAX_OUTPUT_CHARACTERS = 8_000;

/** The last lines of a job's output, without terminal control codes. Null if empty. */
export function lastLinesOf(text: string): string | null {
  const plain = text
    .replace(TERMINAL_CODES, '')
    .replace(/\p{Surrogate}/gu, '\ufffd')
    .replace(/\r\n?/g, '\n')
    .replace(/[^\P{C}\n\t]/gu, '')
    .trimEnd();
  const last = withoutCredentials(plain)
    .split('\n')
    .slice(-MAX_LINES)
    .join('\n')
    .slice(-MAX_OUTPUT_CHARACTERS);
  return last.trim() === '' ? null : last;
}

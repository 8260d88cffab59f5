/** Reads the end of a log for display. */
import { open } from 'node:fs/promises';
import { printable } from '@trustmonitor/cli-base/output/printable';

const TAIL_BYTES = 16 * 1024;
const TAIL_LINES = 8;
/** pino's levels, in tens. */
const LEVELS = ['log', 'trace', 'debug', 'info', 'warn', 'error', 'fatal'];

/** The last lines after byte `from`, with pino's JSON rendered as text. */
export async function readTail(path: string, from: number): Promise<string[]> {
  const file = await open(path, 'r').catch(() => null);
  if (file === null) return [];
  try {
    const { size } = await file.stat();
    const start = Math.max(from > size ? 0 : from, size - TAIL_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size - start), 0, null, start);
    const lines = buffer.toString('utf8', 0, bytesRead).split('\n');
    return lines
      .filter((line) => line.trim() !== '')
      .slice(-TAIL_LINES)
      .map((line) => printable(inWords(line)));
  } finally {
    await file.close();
  }
}

function inWords(line: string): string {
  try {
    const { level, msg, err, hint } = JSON.parse(line) as {
      level?: number;
      msg?: string;
      err?: { message?: string };
      hint?: string;
    };
    const cause = err?.message ?? '';
    const isRepeated = msg !== undefined && cause.startsWith(msg);
    const parts = [msg, isRepeated ? '' : cause, hint].filter(Boolean);
    return parts.length === 0
      ? line
      : `${LEVELS[(level ?? 0) / 10] ?? 'log'}: ${parts.join(' - ')}`;
  } catch {
    return line;
  }
}

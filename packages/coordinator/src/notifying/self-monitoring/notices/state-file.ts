/** `TM_STATE_FILE`: the notices that still need their recovery, one a line, up to an empty line. */
import { constants } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import type { FiringNotice } from './notices.ts';

/** Overwrites in place, which works on a full disk once `leastBytes` have been reserved. */
export async function writeStateFile(
  path: string,
  notices: readonly FiringNotice[],
  leastBytes = 0,
): Promise<void> {
  const lines = notices.map((notice) => `${JSON.stringify(notice)}\n`);
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    await file.writeFile(`${lines.join('')}\n`.padEnd(leastBytes, '\n'));
    await file.datasync();
  } finally {
    await file.close();
  }
}

export async function readStateFile(path: string): Promise<FiringNotice[]> {
  return parseNotices(await readFile(path, 'utf8').catch(() => ''));
}

/** Stops at the first line that is no notice, such as one that a crash has cut short. */
function parseNotices(text: string): FiringNotice[] {
  const notices: FiringNotice[] = [];
  for (const line of text.split('\n')) {
    try {
      const { topic, subject, detail, sinceMs, channels } = JSON.parse(line) as FiringNotice;
      if (![topic, subject, detail, ...(channels ?? [0])].every((one) => typeof one === 'string'))
        break;
      if (!Number.isFinite(sinceMs) || channels === undefined) break;
      notices.push({ topic, subject, detail, sinceMs, channels, blinds: false, isNotified: true });
    } catch {
      break;
    }
  }
  return notices;
}

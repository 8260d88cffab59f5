/** What time it is at a start, when the system clock may be wrong. */
import { join } from 'node:path';
import { OwnClock } from '@trustmonitor/agent';
import { holdMs } from '@trustmonitor/timeouts';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { Member } from './members.ts';
import type { Runtime } from './runtime.ts';

/** A shorter downtime cannot carry the key ring from fresh to expired. */
const SUSPECT_GAP_MS = 24 * 86_400_000;

export interface StackTime {
  readonly nowMs: number;
  /** Has certainly come. Keys are renewed by it, because their dates can never go back. */
  readonly settledMs: number;
}

/** By the clock of the first agent, which continues across restarts. */
export async function readStackTime(
  [first]: readonly Pick<Member, 'dataDirectory'>[],
  { paths, settings }: Pick<Runtime, 'paths' | 'settings'>,
): Promise<StackTime> {
  const wallMs = Date.now();
  const isConfirmed =
    new Date(wallMs).toJSON().slice(0, 10) === settings.environment['TM_CONFIRM_DATE'];
  const file = join(paths.root, 'clock-skip');
  if (first === undefined || isConfirmed) {
    await writeAtomically(file, '', 0o644);
    return { nowMs: wallMs, settledMs: wallMs };
  }
  const { now, skippedMs } = await OwnClock.open(first.dataDirectory);
  const nowMs = now();
  // The next start finds no gap, and must still know of this one.
  if (skippedMs > SUSPECT_GAP_MS) await writeAtomically(file, `${nowMs} ${skippedMs}`, 0o644);
  const [atMs = 0, gapMs = 0] = ((await readIfExists(file)) ?? '').split(' ').map(Number);
  const isOpen = nowMs >= atMs && nowMs - atMs < holdMs(gapMs);
  return { nowMs, settledMs: isOpen ? nowMs - gapMs : nowMs };
}

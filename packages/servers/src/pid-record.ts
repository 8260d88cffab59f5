import { rmSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { StopSignal } from './daemon.ts';
import { writePrivateFile } from './folders.ts';
import { processEntry } from './process-table.ts';
import type { Log } from './running-server.ts';
import { until } from './until.ts';

/*
 * Servers run in separate sessions, so that Ctrl-C reaches only us and we can stop them in
 * order. As a result, they survive if we are killed. Each server therefore has a pid
 * record next to its data, removed when it exits, and every start checks for an old one:
 *
 *   no record, or no such process  -> nothing to do
 *   another command line           -> the pid was reused: left alone
 *   its parent is the recorded one -> a live stack owns it: `stack.running`
 *   otherwise                      -> an orphan of a crash: stopped
 *
 * An orphan is reparented as soon as its parent dies, so comparing the parent's pid is safe
 * even if pids are reused. Processes are never killed by name.
 */
interface PidRecord {
  readonly pid: number;
  readonly ownerPid: number;
}

export interface RecordedServer {
  readonly recordFile: string;
  /** A path that only this server has on its command line: its configuration or data. */
  readonly marker: string;
  /** Sent in order, each followed by its grace period. */
  readonly stopSignals: readonly StopSignal[];
}

export async function recordPid(recordFile: string, pid: number): Promise<void> {
  const record: PidRecord = { pid, ownerPid: process.pid };
  await writePrivateFile(recordFile, `${JSON.stringify(record)}\n`);
}

/** Synchronous, because it also runs while the process exits. */
export function forgetPid(recordFile: string): void {
  rmSync(recordFile, { force: true });
}

/** Stops a server left behind by a crash. Throws `stack.running` if a live process owns it. */
export async function stopOrphan(server: RecordedServer, log: Log): Promise<void> {
  const record = await readRecord(server.recordFile);
  if (record === undefined) return;
  const entry = await processEntry(record.pid);
  if (entry?.commandLine.includes(server.marker) === true) {
    if (entry.parentPid === record.ownerPid) {
      throw new TrustMonitorError(
        'stack.running',
        `process ${record.ownerPid} already runs a server here (process ${record.pid})`,
        { where: server.recordFile, hint: `stop process ${record.ownerPid} first` },
      );
    }
    log(`stopping process ${record.pid}, left behind by a run that was killed`);
    await endProcess(record.pid, server.stopSignals);
  }
  await rm(server.recordFile, { force: true });
}

async function readRecord(recordFile: string): Promise<PidRecord | undefined> {
  try {
    const { pid, ownerPid } = JSON.parse(await readFile(recordFile, 'utf8')) as PidRecord;
    return Number.isSafeInteger(pid) && pid > 1 ? { pid, ownerPid } : undefined;
  } catch {
    return undefined; // Missing or truncated: kill nothing.
  }
}

async function endProcess(pid: number, signals: readonly StopSignal[]): Promise<void> {
  const gone = async () => ((await processEntry(pid)) === undefined ? true : undefined);
  for (const { signal, graceMs } of signals) {
    try {
      process.kill(pid, signal);
    } catch {
      return; // It has already exited.
    }
    if ((await until(gone, { withinMs: graceMs })) === true) return;
  }
}

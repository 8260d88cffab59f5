/** What the processes of a load run have used so far, from /proc. */
import { readFile } from 'node:fs/promises';

const CLOCK_TICKS_PER_S = 100;

/** Empty for a process that has just ended. */
const read = (pid: number, file: string): Promise<string> =>
  readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

/** With its children, running or ended: PostgreSQL works in them. */
export async function cpuSeconds(pid: number): Promise<number> {
  const fields = (await read(pid, 'stat')).split(') ')[1]?.split(' ') ?? [];
  const children = (await read(pid, `task/${pid}/children`)).split(' ').filter(Boolean);
  const running = await Promise.all(children.map((child) => cpuSeconds(Number(child))));
  return sum(fields.slice(11, 15).map(Number)) / CLOCK_TICKS_PER_S + sum(running);
}

/** The most that was resident since the process started. */
export async function peakMb(pid: number): Promise<number> {
  return (Number(/VmHWM:\s+(\d+)/.exec(await read(pid, 'status'))?.[1]) * 1_024) / 1e6;
}

/** From files and sockets: of a broker, all that was published. */
export async function bytesRead(pid: number): Promise<number> {
  return Number(/rchar: (\d+)/.exec(await read(pid, 'io'))?.[1]);
}

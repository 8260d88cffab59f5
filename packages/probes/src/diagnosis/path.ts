/**
 * The path of TCP packets to a port, by the system's `traceroute` or `mtr`, where one of them may
 * send such packets. Debian's `mtr` allows this for all users; its `traceroute` needs CAP_NET_RAW.
 */
import { spawn } from 'node:child_process';
import { isIP } from 'node:net';
import type { Finding } from '@trustmonitor/protocol';
import { createGuard } from '../guard.ts';

/** Longer paths are rare. Each hop gets one packet. */
const MAX_HOPS = 24;
const MAX_OUTPUT_CHARS = 16_384;

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

interface Tracer {
  readonly program: string;
  readonly args: (to: Endpoint) => readonly string[];
  /** The address of each responding hop, numbered from 1, including the target. */
  readonly hopsIn: (text: string) => Map<number, string>;
}

const TRACERS: readonly Tracer[] = [
  {
    program: 'traceroute',
    args: ({ address, port }) => [
      ...['-T', '-n', '-q', '1', '-w', '1', '-m', String(MAX_HOPS), '-N', String(MAX_HOPS)],
      ...['-p', String(port), address],
    ],
    // ` 2  192.0.2.1  0.041 ms` or ` 3  *`; `!H` and the like mean unreachable.
    hopsIn: (text) => hopsOf(text, /^ *(\d+) +([\da-f.:]+) +[\d.]+ ms/gim, 0),
  },
  {
    program: 'mtr',
    args: ({ address, port }) => [
      ...['--tcp', '--port', String(port), '--no-dns', '--raw', '--report-cycles', '1'],
      ...['--gracetime', '1', '--max-ttl', String(MAX_HOPS), address],
    ],
    // `h 0 192.0.2.1`, counted from 0.
    hopsIn: (text) => hopsOf(text, /^h (\d+) ([\da-f.:]+)$/gim, 1),
  },
];

function hopsOf(text: string, line: RegExp, offset: number): Map<number, string> {
  const hops = new Map<number, string>();
  for (const [, number = '', address = ''] of text.matchAll(line)) {
    const hop = Number(number) + offset;
    if (isIP(address) !== 0 && hop <= MAX_HOPS && !hops.has(hop)) hops.set(hop, address);
  }
  return hops;
}

/** Null if no tracer works. The caller must have checked the address against the guard. */
export async function tracePath(to: Endpoint, signal: AbortSignal): Promise<Finding | null> {
  for (const { program, args, hopsIn } of TRACERS) {
    const hops = hopsIn(await outputOf(program, args(to), signal));
    // A tracer that lacks permission, or rejects the options, prints no hops.
    if (hops.size > 0) return findingOf(to, hops);
    if (signal.aborted) return null;
  }
  return null;
}

const GLOBAL = createGuard({ allow: [] });
const isGlobal = (address: string): boolean => GLOBAL.refusal(address, '') === null;

function findingOf({ address, port }: Endpoint, hops: ReadonlyMap<number, string>): Finding {
  const end = [...hops].find(([, hop]) => hop === address)?.[0];
  const known = [...hops].filter(([hop]) => end === undefined || hop <= end);
  const length = Math.max(...known.map(([hop]) => hop));
  // Show the path across the Internet, but not the agent's private network.
  const hidesOwn = isGlobal(address);
  const shown = (hop: string | undefined): string => {
    if (hop === undefined) return '*';
    return hidesOwn && !isGlobal(hop) ? 'private' : hop;
  };
  const list = Array.from({ length }, (_, i) => `${i + 1} ${shown(hops.get(i + 1))}`);
  const last = shown(hops.get(length));
  const isReached = end !== undefined;
  return {
    code: 'path',
    detail: isReached
      ? `TCP packets reach port ${port} of ${address} in ${length} hops`
      : `TCP packets to port ${port} of ${address} end after ${last}, hop ${length}`,
    values: {
      address: [address],
      port: [String(port)],
      reached: [isReached ? 'yes' : 'no'],
      hops: list,
      // Private hops cannot be compared across regions.
      ...(last === 'private' ? {} : { last: [last] }),
    },
  };
}

/** The output up to exit or abort; empty if the program cannot be run. */
function outputOf(program: string, args: readonly string[], signal: AbortSignal): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const child = spawn(program, [...args], {
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
      stdio: ['ignore', 'pipe', 'ignore'],
      signal,
      killSignal: 'SIGKILL',
    });
    // After an abort, `close` still fires with the partial output.
    child.once('error', () => {
      if (child.pid === undefined) resolve('');
    });
    // A program that could not be started may have no pipes (EMFILE).
    if (child.pid === undefined) return;
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      if (text.length < MAX_OUTPUT_CHARS) text += chunk;
    });
    child.once('close', () => resolve(text));
  });
}

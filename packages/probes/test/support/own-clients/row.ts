/** A row of the table of own clients: a server in one state, as a check and as the protocol's own client see it. */
import { execFile } from 'node:child_process';
import type { CheckType } from '@trustmonitor/protocol';
import { expect } from 'vitest';
import type { Attempt } from '../../../src/index.ts';
import { runOn, type Machine, type Said } from '../machine.ts';
import { probeAt, type Monitored, type Options } from '../probing.ts';
import { startLink } from './link.ts';

export const DELAY_MS = 200;

/** A server may still be entering its state, and a starved machine may spoil a measurement. */
const PATIENCE = { interval: 300, timeout: 90_000 };

type Verdict = 'up' | 'warns' | 'down' | 'abstain';

export interface Pair {
  readonly monitor: Monitored;
  readonly options?: Options;
  /** A shell command that succeeds if the own client gets its answer. */
  readonly client: string;
  /** A second one. If only this fails, the server is impaired. */
  readonly fully?: string;
  /** Where both run, if not here. */
  readonly machine?: Machine;
}

interface Expected {
  /** In our reason or warning. */
  readonly words?: RegExp;
  /** The client's verdict, and why ours is another. */
  readonly differs?: readonly [Verdict, reason: string];
  /** Pairs of our figure and the client's, with the difference that is allowed. */
  readonly figures?: (ours: Attempt, output: string) => (readonly [number, number, number])[];
}

/** A real server, which `rows` takes through its states. */
export interface Subject {
  readonly name: string;
  readonly type: CheckType;
  readonly programs: readonly string[];
  readonly needsNamespaces?: boolean;
  rows(): Promise<void>;
}

/** The client gets no settings of this machine, such as a proxy. */
function shell(command: string): Promise<Said> {
  const env = { PATH: process.env['PATH'], LANG: 'C.UTF-8' };
  return new Promise((resolve) => {
    execFile('timeout', ['60', 'sh', '-c', command], { env }, (error, out, err) =>
      resolve({ isOk: error === null, output: out + err }),
    ).stdin?.end();
  });
}

/** Repeats a command until the server takes it. */
export async function administer(command: string): Promise<void> {
  await expect
    .poll(() => shell(command).then(({ isOk, output }) => isOk || output), PATIENCE)
    .toBe(true);
}

const probe = ({ monitor, options }: Pair): Promise<Attempt> =>
  probeAt(monitor, { withinMs: 30_000, ...options });

function describe({ outcome, failure, warnings }: Attempt): string {
  const warning = warnings.find(({ code }) => /^(?:server_impaired|plugin_warning)$/.test(code));
  return `${outcome === 'up' && warning ? 'warns' : outcome}: ${(failure ?? warning)?.detail ?? ''}`;
}

export async function row(
  state: string,
  verdict: Verdict,
  pair: Pair,
  { words = /^/, differs, figures }: Expected = {},
): Promise<void> {
  const { monitor, client, fully, machine } = pair;
  const findFault = async (): Promise<string | null> => {
    const [there] = machine === undefined ? [] : await runOn({ ...machine, client }, monitor);
    const attempt = there?.attempt ?? (await probe(pair));
    const ours = describe(attempt);
    // Before the client, whose login could prepare the way for ours.
    if (!ours.startsWith(verdict) || !words.test(ours)) return `we say ${ours}`;
    const { isOk, output } = there?.said ?? (await shell(client));
    const isWhole = fully === undefined || !isOk || (await shell(fully)).isOk;
    const theirs = isOk ? (isWhole ? 'up' : 'warns') : 'down';
    if (theirs !== (differs?.[0] ?? verdict)) return `the client says ${theirs}: ${output}`;
    const apart = figures?.(attempt, output).find(
      ([a, b, allowed]) => !(Math.abs(a - b) <= allowed),
    );
    return apart === undefined ? null : `we measure ${apart[0]}, and the client ${apart[1]}`;
  };
  await expect.poll(findFault, { ...PATIENCE, message: state }).toBeNull();
}

/** Our latency must be the round trips that the client waits for. Its own run time would count its start too. */
export async function latencyRow(
  port: number,
  pairAt: (port: number) => Pair,
  [more]: readonly [roundTrips: number, reason?: string] = [0],
): Promise<void> {
  const link = await startLink(port, { delayMs: DELAY_MS });
  const measure = async (): Promise<number | string> => {
    const own = await startLink(port, { delayMs: DELAY_MS });
    const { isOk, output } = await shell(pairAt(own.port).client);
    const { roundTrips } = own;
    const [near, far] = [await probe(pairAt(port)), await probe(pairAt(link.port))];
    if (!isOk || far.outcome !== 'up') return `${describe(far)} ${output}`;
    return Math.abs(Math.round((far.durationMs - near.durationMs) / DELAY_MS)) - roundTrips;
  };
  await expect
    .poll(measure, { ...PATIENCE, message: 'round trips beyond the client’s' })
    .toBe(more);
}

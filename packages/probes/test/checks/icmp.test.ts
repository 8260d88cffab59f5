import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { probeAt, wordFor } from '../support/probing.ts';

describe('icmp', () => {
  /** Tests may lack permission to ping, so a script imitates its output. */
  async function withPing(script: string | null): Promise<void> {
    const folder = await mkdtemp(join(tmpdir(), 'ping-'));
    if (script !== null) {
      await writeFile(join(folder, 'ping'), `#!/bin/sh\n${script}\n`);
      await chmod(join(folder, 'ping'), 0o755);
    }
    const path = process.env['PATH'];
    process.env['PATH'] = script === null ? folder : `${folder}:/usr/bin:/bin`;
    onTestFinished(async () => {
      process.env['PATH'] = path;
      await rm(folder, { recursive: true });
    });
  }
  const target = { type: 'icmp', host: '127.0.0.1', icmp: { count: 3 } } as const;

  it('counts replies and times', async () => {
    await withPing(
      'echo "64 bytes from 127.0.0.1: icmp_seq=1 ttl=64 time=0.500 ms"; echo "64 bytes from 127.0.0.1: icmp_seq=2 ttl=64 time=1.50 ms"; exit 1',
    );
    const attempt = await probeAt({ ...target, assertions: ['loss <= 34%', 'latency < 2ms'] });
    expect(attempt.failure).toBeNull();
    expect(attempt.response?.icmp).toEqual({
      sent: 3,
      received: 2,
      minUs: 500,
      meanUs: 1_000,
      maxUs: 1_500,
    });
    expect(attempt).toMatchObject({
      phases: { totalUs: 1_000 },
      measurements: [
        { name: 'loss', value: '33.3', unit: '%' },
        { name: 'jitter', value: '0.000500', unit: 's' },
      ],
    });
    expect(wordFor(await probeAt({ ...target, assertions: ['loss == 0%'] }))).toBe(
      'assertion_failed',
    );
  });

  it.each([
    [
      'echo "3 packets transmitted, 0 received, 100% packet loss"; exit 1',
      'connect_timeout',
      'down',
    ],
    [
      'echo "From 10.0.0.1 icmp_seq=1 Destination Host Unreachable"; exit 1',
      'connect_unreachable',
      'down',
    ],
    ['echo "ping: connect: Network is unreachable" >&2; exit 2', 'connect_unreachable', 'abstain'],
    ['echo "ping: socket: Operation not permitted" >&2; exit 2', 'unsupported', 'abstain'],
    ['echo "ping: unrecognized option: i" >&2; exit 1', 'unsupported', 'abstain'],
    // Interrupted at the deadline, before any output.
    ['exec sleep 30', 'agent_overloaded', 'abstain'],
    // As when the system has no memory left.
    ['kill -KILL $$', 'agent_overloaded', 'abstain'],
    [
      'echo "ping: sendmsg: No buffer space available" >&2; echo "3 packets transmitted, 0 received"',
      'agent_overloaded',
      'abstain',
    ],
    [null, 'unsupported', 'abstain'],
  ])('%s: %s', async (script, expected, outcome) => {
    await withPing(script);
    const attempt = await probeAt(target, { withinMs: 3_000 });
    expect(wordFor(attempt)).toBe(expected);
    expect(attempt.outcome).toBe(outcome);
    expect(attempt.measurements?.[0]?.value).toBe(outcome === 'down' ? '100.0' : undefined);
  });

  it.each([
    ['iputils', '4 packets transmitted, 2 received, 50% packet loss, time 615ms'],
    ['BusyBox', '4 packets transmitted, 2 packets received, 50% packet loss'],
    ['macOS', '4 packets transmitted, 2 packets received, 50.0% packet loss'],
  ])('parses the summary of %s', async (_, summary) => {
    const replies = [2, 4].map((seq) => `echo "64 bytes: icmp_seq=${seq} ttl=64 time=0.5 ms"`);
    await withPing([...replies, `echo "${summary}"`].join('; '));
    const attempt = await probeAt({ ...target, icmp: { count: 4 }, assertions: ['loss == 50%'] });
    expect(attempt.failure).toBeNull();
    expect(attempt.response?.icmp).toMatchObject({ sent: 4, received: 2 });
  });

  it('uses the partial result at the deadline, and counts only requests that were sent', async () => {
    await withPing(
      'trap \'echo "2 packets transmitted, 1 received"; exit 1\' INT; echo "64 bytes: time=1 ms"; while :; do sleep 0.05; done',
    );
    const attempt = await probeAt({ ...target, assertions: ['loss == 50%'] }, { withinMs: 3_000 });
    expect(attempt.failure).toBeNull();
  });
});

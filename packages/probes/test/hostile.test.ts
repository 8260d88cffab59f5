import { hostileResponses, startRawTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { stalledMs } from '../src/stalls.ts';
import { probeAt, using, wordFor } from './support/probing.ts';
import { promisedMs } from '../../../test/faults/support/scale.ts';

/** Timeouts for responses that never end, and for those that do, even on a busy machine. */
const SHORT_MS = 400;
const LONG_MS = 10_000;
const CEILING_BYTES = 64 * 1_048_576;

describe('hostile responses', () => {
  const responses = hostileResponses();

  it('has at least sixty of them', () => {
    expect(responses.length).toBeGreaterThanOrEqual(60);
  });

  it.each(responses)('$name', async ({ behave, expected }) => {
    const target = await startRawTarget(behave);
    try {
      const monitored = {
        url: `http://127.0.0.1:${target.port}/`,
        assertions: ['status == 200', 'body not contains "nothing"'],
      };
      const withinMs = expected.includes('read_timeout') ? SHORT_MS : LONG_MS;
      const startedAt = performance.now();
      // Stalls of this process are given back to the target: the job leaves room for that.
      const attempt = await probeAt(monitored, { withinMs, leftMs: 240_000 });
      expect(expected).toContain(wordFor(attempt));
      // Even in the gate, this is less than a probe takes that only the job's deadline ends.
      expect(attempt.durationMs - stalledMs(startedAt, performance.now())).toBeLessThan(
        promisedMs(withinMs + 1_000),
      );
    } finally {
      await target.close();
    }
  });

  it('stays within its memory limit', async () => {
    // Warm up code and buffer pools first.
    for (const response of responses.slice(0, 10)) await probeOnce(response.behave);
    const before = process.memoryUsage().rss;
    let peak = before;
    for (const response of responses) {
      await probeOnce(response.behave);
      peak = Math.max(peak, process.memoryUsage().rss);
    }
    expect(peak - before).toBeLessThan(CEILING_BYTES);
  });
});

async function probeOnce(behave: Parameters<typeof startRawTarget>[0]): Promise<void> {
  const target = await using(startRawTarget(behave));
  await probeAt(
    { url: `http://127.0.0.1:${target.port}/`, assertions: ['body contains "x"'] },
    { withinMs: 100 },
  );
  await target.close();
}

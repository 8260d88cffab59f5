/** Data loading: lazy chunks, serialised reads and the reconnecting event feed. */
import { covers } from '@trustmonitor/protocol';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { LiveFeed, type Source, type FeedEvent } from '../../src/api/feed.ts';
import { loadPart } from '../../src/api/part.ts';
import { Reader } from '../../src/api/reader.ts';
import { asError } from '../../src/model/errors.ts';
import { hasScope } from '../../src/model/scopes.ts';

test('a chunk missing after an upgrade asks for a reload', async () => {
  const cause = new TypeError('Failed to fetch dynamically imported module');
  await expect(loadPart(() => Promise.reject(cause))).rejects.toMatchObject({
    message: expect.stringContaining('reload the page') as string,
    cause,
  });
  expect(await loadPart(() => Promise.resolve(1))).toBe(1);
  expect([asError(cause), asError('x').message]).toEqual([cause, 'x']);
});

describe('a reader', () => {
  /** The test completes each read by hand. */
  function start() {
    const started: { end: (data: number) => void; fail: (error: Error) => void }[] = [];
    const signals: AbortSignal[] = [];
    const received: unknown[] = [];
    const read = (signal: AbortSignal) => {
      signals.push(signal);
      return new Promise<number>((end, fail) => started.push({ end, fail }));
    };
    const emit = (what: unknown) => void received.push(what);
    return {
      reader: new Reader(read, { onData: emit, onError: emit }),
      started,
      signals,
      received,
    };
  }
  const settled = () => new Promise(setImmediate);

  test('finishes the current read, then coalesces requests into one more', async () => {
    const { reader, started, signals, received } = start();
    reader.again();
    for (let i = 0; i < 9; i++) reader.again();
    await settled();
    expect([started.length, signals[0]?.aborted]).toEqual([1, false]);
    started[0]?.end(1);
    await settled();
    expect([received, started.length]).toEqual([[1], 2]);
    const fault = new Error('away');
    started[1]?.fail(fault);
    await settled();
    expect([received, started.length]).toEqual([[1, fault], 2]);
    reader.again();
    started[2]?.end(3);
    await settled();
    expect([received, started.length]).toEqual([[1, fault, 3], 3]);
  });

  test('neither delivers nor reads after it is stopped', async () => {
    const { reader, started, signals, received } = start();
    reader.again();
    reader.again();
    reader.stop();
    expect(signals[0]?.aborted).toBe(true);
    started[0]?.end(1);
    await settled();
    reader.again();
    await settled();
    expect([received, started.length]).toEqual([[], 1]);
  });
});

describe('the feed', () => {
  afterEach(() => {
    vi.useRealTimers();
  });

  class FakeSource implements Source {
    readonly #listeners = new Map<string, (event: { data: string }) => void>();
    closed = false;

    addEventListener(type: string, listener: (event: { data: string }) => void): void {
      this.#listeners.set(type, listener);
    }
    close(): void {
      this.closed = true;
    }
    isClosed(): boolean {
      return this.closed;
    }
    dispatch(type: string, data = ''): void {
      this.#listeners.get(type)?.({ data });
    }
    /** Mimics a browser that receives a 502. */
    refuse(): void {
      this.closed = true;
      this.dispatch('error');
    }
  }

  function start() {
    vi.useFakeTimers();
    const sources: FakeSource[] = [];
    const feed = new LiveFeed(() => {
      const source = new FakeSource();
      sources.push(source);
      return source;
    });
    const received: FeedEvent['type'][] = [];
    feed.listen(({ type }) => received.push(type));
    feed.open();
    return { feed, sources, received };
  }

  test('reconnects after an error status and emits a reset', () => {
    const { feed, sources, received } = start();
    sources[0]?.dispatch('open');
    sources[0]?.dispatch('vote.cast', '{"type":"vote.cast"}');
    expect([feed.state, received]).toEqual(['live', ['vote.cast']]);
    sources[0]?.refuse();
    feed.open();
    expect([feed.state, sources.length]).toEqual(['lost', 1]);
    vi.advanceTimersByTime(4_999);
    expect(sources.length).toBe(1);
    vi.advanceTimersByTime(2_501);
    expect(sources.length).toBe(2);
    sources[1]?.refuse();
    vi.advanceTimersByTime(7_500);
    sources[2]?.dispatch('open');
    expect([feed.state, received]).toEqual(['live', ['vote.cast', 'reset']]);
  });

  test('leaves retries to the browser where it can, and stays closed after close', () => {
    const { feed, sources } = start();
    sources[0]?.dispatch('error');
    vi.advanceTimersByTime(60_000);
    expect([feed.state, sources.length]).toEqual(['connecting', 1]);
    sources[0]?.refuse();
    feed.close();
    vi.advanceTimersByTime(60_000);
    expect(sources.length).toBe(1);
  });
});

test.each(['bans:read', 'tokens:read', 'audit:read', 'bans:write'] as const)(
  '%s is granted as on the server',
  (needed) => {
    for (const held of ['admin', 'read', 'bans:read', 'bans:write', 'tokens:write']) {
      expect(hasScope([held], needed), held).toBe(covers([held], needed));
    }
  },
);

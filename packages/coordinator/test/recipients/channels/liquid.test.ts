import { parseLiquid } from '@trustmonitor/channels';
import { expect, onTestFinished, test, vi } from 'vitest';

/** Renders while a second passes at each look at the clock, of which the process gets `cpuMs`. */
function renderStarved(cpuMs: number): string {
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1_000));
  vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: cpuMs * 1_000, system: 0 });
  onTestFinished(() => void vi.restoreAllMocks());
  const limits = { steps: 100, memory: 1_000, timeMs: 100 };
  return parseLiquid('{{ name }} is down').render({ name: 'Shop' }, limits);
}

test('a template that waits for the CPU is rendered', () => {
  expect(renderStarved(5)).toBe('Shop is down');
});

test('a template that uses up its time is refused', () => {
  expect(() => renderStarved(101)).toThrow('exceeds its time limit');
});

/** A monitor's settings for warnings. */
import { expect, onTestFinished, test } from 'vitest';
import {
  WARNING_LIMITS_MS,
  completeMonitor,
  warningLimitMs,
  writtenMonitor,
} from '../../src/index.ts';

const shop = { name: 'Shop', url: 'https://shop.example/' };

test('a monitor with the defaults is stored as before', () => {
  expect(completeMonitor({ ...shop, warnings: 'on' }, { warnings: 'off' })).toEqual(
    completeMonitor(shop),
  );
  expect(completeMonitor(shop)).not.toHaveProperty('warnings');
  expect(warningLimitMs(completeMonitor(shop), 'slow')).toBe(180_000);
});

test("a monitor's kinds add to those of the defaults, and survive an export", () => {
  const monitor = completeMonitor(
    { ...shop, warnings: { slow: '10m', moved: 'on' } },
    { warnings: { slow: 'off', moved: 'off', domain: 'off' } },
  );
  expect(monitor.warnings).toEqual({ slow: 600_000, domain: 'off' });
  expect(writtenMonitor(monitor).warnings).toEqual({ slow: '10m', domain: 'off' });
  expect(writtenMonitor(completeMonitor({ ...shop, warnings: 'off' })).warnings).toBe('off');
});

test('`off` covers a kind that a later release adds', () => {
  const off = completeMonitor({ ...shop, warnings: 'off' });
  const some = completeMonitor({ ...shop, warnings: { slow: 'off' } });
  Object.assign(WARNING_LIMITS_MS, { later: 60_000 });
  onTestFinished(() => void Reflect.deleteProperty(WARNING_LIMITS_MS, 'later'));
  expect([off, some].map((one) => warningLimitMs(one, 'later' as never))).toEqual([null, 60_000]);
  expect(writtenMonitor(off).warnings).toBe('off');
  expect(completeMonitor({ ...shop, warnings: 'off' })).toEqual(off);
});

test.each([
  [{ intermittent: '5m' }, /warnings\/intermittent.*write on or off/],
  [{ certificate: '400d' }, /warnings\/certificate.*at most 365d/],
  [{ certificate: 30 }, /warnings\/certificate.*30d/],
  [{ slow: 'never' }, /never/],
])('refuses %j', (warnings, message) => {
  expect(() => completeMonitor({ ...shop, warnings })).toThrow(message);
});

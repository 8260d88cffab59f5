import { expect, test } from 'vitest';
import { completeMonitor, writtenMonitor, type MonitorInput } from '../../src/index.ts';

const input = (assertions: string[], rest: Partial<MonitorInput> = {}): MonitorInput => ({
  name: 'Shop',
  url: 'https://shop.example/',
  labels: { service: 'shop' },
  assertions,
  ...rest,
});

test('traffic assertions are written among the other assertions', () => {
  const written = [
    'status == 200',
    'traffic.errorRate < 0.5%',
    'traffic.p99 < 800ms',
    'traffic.requests > 10',
    'traffic.saturation < 80%',
  ];
  const monitor = completeMonitor(input(written));
  expect(monitor.check.assertions).toHaveLength(1);
  expect(monitor.traffic).toEqual([
    { subject: 'errorRate', op: '<', value: 5_000 },
    { subject: 'p99', op: '<', value: 800_000 },
    { subject: 'requests', op: '>', value: 10 },
    { subject: 'saturation', op: '<', value: 800_000 },
  ]);
  expect(writtenMonitor(monitor).assertions).toEqual(written);
  expect(completeMonitor(input(['status == 200']))).not.toHaveProperty('traffic');
});

test.each([
  ['traffic.errors < 1%', 'one of traffic.errorRate'],
  ['traffic.errorRate > 1%', 'expected <'],
  ['traffic.errorRate < 1', 'a value such as 1%'],
  ['traffic.p99 < fast', 'a value such as 800ms'],
  ['traffic.requests == 3', '< or >'],
])('%s', (text, expected) => {
  expect(() => completeMonitor(input(['status < 400', text]))).toThrow(expected);
});

test('they need a service; as a default they are for monitors that have one', () => {
  const text = 'traffic.errorRate < 1%';
  expect(() => completeMonitor(input([text], { labels: {} }))).toThrow('needs the label `service`');
  const plain: MonitorInput = { name: 'Shop', url: 'https://shop.example/' };
  expect(completeMonitor(plain, { assertions: [text] })).not.toHaveProperty('traffic');
});

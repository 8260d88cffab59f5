import { readFile } from 'node:fs/promises';
import { parserOf } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { tm } from '../../support/harness.ts';

test('the published schema equals the printed one, and accepts only valid files', async () => {
  const { code, stdout } = await tm(['schema']);
  expect(code).toBe(0);
  const file = new URL('../../../../../docs/trustmonitor.schema.json', import.meta.url);
  const published: unknown = JSON.parse(await readFile(file, 'utf8'));
  const printed = JSON.parse(stdout) as object;
  expect(published, 'run: trustmonitor schema > docs/trustmonitor.schema.json').toEqual(printed);

  const parser = parserOf(printed as Parameters<typeof parserOf>[0]);
  const withMonitor = (monitor: object) => ({
    apiVersion: 'trustmonitor/v1',
    monitors: [monitor],
  });
  const shop = { name: 'Shop', url: 'https://shop.example/' };
  expect(() => parser.parse(withMonitor({ ...shop, interval: '30s' }), 'the file')).not.toThrow();
  expect(() => parser.parse(withMonitor({ ...shop, intervall: '30s' }), 'the file')).toThrow();
  expect(() => parser.parse({ monitors: [shop] }, 'the file')).toThrow();

  const channels = [{ id: 'ops', type: 'webhook', url: 'https://hooks.example/' }];
  const parseWith = (sections: object) => () => parser.parse({ ...withMonitor(shop), ...sections });
  expect(parseWith({ channels })).not.toThrow();
  expect(parseWith({ notifications: channels })).toThrow();
  expect(parseWith({ channels: [{ id: 'ops' }] })).toThrow();
});

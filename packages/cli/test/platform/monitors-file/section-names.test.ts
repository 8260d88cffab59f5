/** A file lists its channels under `channels`, or under `notifications`. */
import {
  faultsOfRefusal,
  formatFault,
  readMonitorsFiles,
} from '@trustmonitor/import/monitors-file';
import { describe, expect, test } from 'vitest';
import { HEAD } from '../../support/bad-monitors-files.ts';

const HOST = {
  env: { HOOK: 'https://hooks.example/a' },
  unsetSecret: 'unset',
  readFile: () => null,
  checks: { monitor: () => null, window: () => null },
};
const read = (...texts: string[]) =>
  readMonitorsFiles(
    texts.map((text, i) => ({ file: `${i}.yaml`, text: HEAD + text })),
    HOST,
  );
const list = (key: string, id = 'ops', url = '${HOOK}') =>
  `${key}:\n  - { id: ${id}, type: slack, url: '${url}' }\n`;

function listFaults(...texts: string[]): string[] {
  const result = read(...texts);
  return result.ok ? [] : result.faults.map(formatFault);
}

function load(...texts: string[]) {
  const result = read(...texts);
  if (!result.ok) throw new Error(result.faults.map(formatFault).join('\n'));
  return result.loaded;
}

describe.each(['channels', 'notifications'])('%s', (key) => {
  test('holds channels, whose numbers may be text and whose variables are secrets', () => {
    const { body, unmarked } = load(list(key, '24'));
    expect(body.channels).toEqual([{ id: '24', type: 'slack', url: HOST.env.HOOK }]);
    expect(unmarked.size).toBe(0);
    expect(load(list(key, 'ops', '${OTHER}')).unsetSecrets).toEqual(['OTHER']);
  });

  test('is named by errors as it is written', () => {
    expect(listFaults(list(key, 'ops', 'x'))).toEqual([
      expect.stringContaining(`0.yaml:3:34 ${key}[0].url: must start with`),
    ]);
    const fields = [{ pointer: '/channels/0/url', detail: 'is refused' }];
    expect(faultsOfRefusal({ fields }, load(list(key)))?.map(formatFault)).toEqual([
      `0.yaml:3:34 ${key}[0].url: is refused`,
    ]);
  });

  test('is corrected to channels if misspelt', () => {
    expect(listFaults(list(key.slice(0, -1)))).toEqual([
      expect.stringContaining('did you mean "channels"?'),
    ]);
  });
});

test('one file cannot have both', () => {
  expect(listFaults(list('channels') + list('notifications', 'dev'))).toEqual([
    '0.yaml:4:1 notifications: is another name for "channels", which this file also has; move its items there',
  ]);
});

test('the files of a folder may differ, and share their ids', () => {
  const { body } = load(list('channels'), list('notifications', 'dev'));
  expect(body.channels.map(({ id }) => id)).toEqual(['ops', 'dev']);
  expect(listFaults(list('channels'), list('notifications'))).toEqual([
    '1.yaml:3:11 notifications[0].id: makes a second channel "ops"; the first is at 0.yaml:3',
  ]);
});

/** A file lists its channels under `channels`. */
import {
  faultsOfRefusal,
  formatFault,
  readMonitorsFiles,
} from '@trustmonitor/import/monitors-file';
import { describe, expect, test } from 'vitest';
import { HEAD } from '../support/bad-monitors-files.ts';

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

describe('channels', () => {
  const key = 'channels';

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

test.each(['', list('channels')])('`notifications` is refused, and never ignored', (before) => {
  expect(listFaults(before + list('notifications', 'dev'))).toEqual([
    expect.stringMatching(/:1 notifications: is not a known field; rename it to "channels"$/),
  ]);
});

test('the files of a folder share their ids', () => {
  const { body } = load(list('channels'), list('channels', 'dev'));
  expect(body.channels.map(({ id }) => id)).toEqual(['ops', 'dev']);
  expect(listFaults(list('channels'), list('channels'))).toEqual([
    '1.yaml:3:11 channels[0].id: makes a second channel "ops"; the first is at 0.yaml:3',
  ]);
});

import { expect, test } from 'vitest';
import { assignPorts, listHiddenFromPlugins } from '../../src/stack/agents.ts';

test.each([
  ['127.0.0.1:9464', '127.0.0.1:9466'],
  ['[::1]:9464', '[::1]:9466'],
  ['127.0.0.1:0', '127.0.0.1:0'],
  ['9464', '9464'],
])('if the first agent listens on %s, the third does on %s', (first, third) => {
  for (const name of ['TM_METRICS_ADDR', 'TM_WITNESS_HTTP_ADDR'])
    expect([0, 2].map((index) => assignPorts({ [name]: first }, index))).toEqual([
      { [name]: first },
      { [name]: third },
    ]);
});

test('plugins see neither the data folder, nor keys and backups elsewhere', () => {
  const environment = {
    TM_SECRET_KEY_FILE: '/keys/secret',
    TM_BACKUP_TO: '/backups',
    TM_PLUGINS_FILE: '/plugins.yaml',
  };
  expect(listHiddenFromPlugins('/data', environment)).toEqual([
    '/data',
    '/backups',
    '/keys/secret',
  ]);
});

import { GAPS_HEADER } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { EXIT } from '../../../cli-base/src/exit.ts';
import { fakeApi } from '../support/fake-api.ts';
import { tm } from '../support/harness.ts';

test('a script’s change goes through, and prints the gaps that it has opened', async () => {
  const headers = { [GAPS_HEADER]: 'The rotation B%C3%BCro names ben@example.com.' };
  const { url, asked } = await fakeApi(() => ({ status: 204, headers, body: '' }));
  const env = { TM_URL: url, TM_TOKEN: 't' };
  expect(await tm(['users', 'delete', 'ben@example.com'], { env })).toEqual({
    code: EXIT.ok,
    stdout: 'Removed ben@example.com.\n',
    stderr: 'Warning: The rotation Büro names ben@example.com.\n',
  });
  expect(asked).toHaveLength(1);
});

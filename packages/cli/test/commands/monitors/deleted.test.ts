/** `monitors deleted` and `monitors restore`, against a real coordinator. */
import { expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const env = { TM_URL: network.api.url, TM_TOKEN: await network.token() };
const run = (...args: string[]) => tm(args, { env });

test('deleted monitors are listed, and restored by id or name, each with its outcome', async () => {
  const http = { auth: { bearer: { secret: 'open sesame' } } };
  await network.api.create('shop', { name: 'Web shop', enabled: false, http });
  for (const id of ['wiki', 'blog']) await network.api.create(id, { enabled: false });
  expect((await run('monitors', 'delete', 'shop', 'wiki')).stderr).toContain(
    'To undo it within 30 days: trustmonitor monitors restore shop wiki',
  );
  expect((await run('monitors', 'deleted', 'web')).stdout).toMatch(
    /^MONITOR .*\nshop +Web shop .* https:\/\/shop.example\/\n$/,
  );

  const [, created] = await network.api
    .get<{ data: { id: string }[] }>('/v1/monitors/shop/changes')
    .then(({ data }) => data);
  expect((await run('history', 'restore', 'shop', created!.id)).stderr).toContain(
    'trustmonitor monitors restore shop',
  );

  expect(await run('monitors', 'restore', 'Web shop', 'wiki', 'blog', 'never')).toEqual({
    code: EXIT.failed,
    stdout:
      'blog is not deleted.\n' +
      'never is not restored. There is no deleted monitor with this id that you may change.\n' +
      'shop is restored.\nwiki is restored.\n',
    stderr: 'Restored 2 monitors; 1 refused.\n',
  });
  expect((await run('history', 'shop')).stdout).toMatch(/^.* restored it .*\n.* deleted it /);
  expect((await run('monitors', 'deleted')).stderr).toContain('No monitor was deleted');
});

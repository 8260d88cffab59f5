import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DAILY, heartbeatsOf, pathOf } from '../../../../coordinator/test/support/heartbeats.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token() };

test('the piped evidence of a composite names its members, and no regions or heartbeats', async () => {
  const { write, ping } = heartbeatsOf(network);
  const job = await write('job', { ...DAILY, confirm: { rounds: 1, after: 0 } });
  await write('site', { type: 'composite', members: ['job'] });
  await ping(`${pathOf(job)}/fail`);
  await api.incidentOf('site', 'open');
  const file = join(await scratchFolder(), 'evidence.json');
  await tm(['evidence', 'site', '-o', file], { env });
  const { code, stdout, stderr } = await tm(['verify', file, '--root', network.config.rootFile]);
  expect(code, stderr).toBe(0);
  expect(stdout).toContain("decided according to the operator's rule");
  expect(stderr).not.toMatch(/\bpush\b|under all/);
  expect(stdout).not.toMatch(/push|heartbeat|members_down|1 region|Quorum/);
});

/** The guards are only asked: no test connects to these addresses. */
import { NO_METADATA } from '@trustmonitor/outbound';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { outside, publicOnly } from '../../../src/platform/runtime/outside.ts';

test.each([
  '169.254.169.254',
  '169.254.170.2',
  '::ffff:169.254.169.254',
  '::ffff:a9fe:a9fe',
  '64:ff9b::a9fe:a9fe',
  '100.100.100.200',
  '168.63.129.16',
  'fe80::1%eth0',
  'fd00:ec2::254',
])('%s is refused, whatever is allowed', async (address) => {
  const refusal = `${address} is a link-local or metadata address`;
  expect(NO_METADATA.refusal(address, 'host.containers.internal')).toBe(refusal);
  expect(await publicOnly(['0.0.0.0/0', '::/0']).refusal(address, 'a.example')).toBe(refusal);
});

test.each([
  ['10.0.0.1', 'chat.example'],
  ['fd12::1', 'chat.example'],
  ['127.0.0.1', 'localhost'],
  ['169.254.1.2', 'host.containers.internal'],
])('%s is reached only from the own network', async (address, host) => {
  expect(NO_METADATA.refusal(address, host)).toBeNull();
  expect(await publicOnly().refusal(address, host)).not.toBeNull();
});

test('a purpose reaches loopback only if its address was chosen with that right, and never by a redirect', async () => {
  const asked: string[] = [];
  const target = await startHttpTarget(({ url = '' }, response) => {
    asked.push(url);
    response.writeHead(302, { location: `http://localhost:${target.port}/inside` }).end();
  });
  onTestFinished(() => target.close());
  for (const [purpose, client] of Object.entries(outside)) {
    const url = `http://127.0.0.1:${target.port}/${purpose}`;
    await expect(client.request(url, { followRedirects: true })).rejects.toMatchObject({
      code: 'EFORBIDDEN',
    });
  }
  expect(asked).toEqual(['/setting', '/channel', '/adminsCalendar']);
});

/** Which alerts pass the quiet hours of a phone with Pushover, and how many requests it gets at once. */
import { askAnswer } from '@trustmonitor/channels';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { chooseClient } from '../../../src/recipients/channels/registry.ts';
import { deliver } from '../../support/deliver.ts';
import { incidentMessage, messageOf } from '../../support/messages.ts';
import { startReceiver } from '../../support/receiver.ts';

test.each([
  ['down', '2'],
  ['partial', '1'],
  ['degraded', '0'],
] as const)(
  'with emergencies, a monitor that is %s has the priority %s',
  async (verdict, priority) => {
    const receiver = await startReceiver();
    onTestFinished(() => receiver.close());
    const keys = { token: 't', user: 'u', critical: 'emergency' } as const;
    const channel = { id: 'a', type: 'pushover', apiUrl: receiver.url, ...keys } as const;
    await deliver(channel, messageOf(incidentMessage({ verdict })), AbortSignal.timeout(30_000));
    expect(receiver.messages).toMatchObject([{ body: { priority } }]);
  },
);

test('at most two requests are open, and alerts go before polls', async () => {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  const open: (() => void)[] = [];
  for (const path of ['messages.json', 'receipts/r.json?token=t'])
    receiver.always(`/hook/1/${path}`, (response) => void open.push(() => response.end('{}')));
  const channel = {
    id: 'a',
    type: 'pushover',
    apiUrl: receiver.url,
    token: 't',
    user: 'u',
  } as const;
  const asking = { client: chooseClient(undefined), signal: AbortSignal.timeout(60_000) };
  const question = { recipient: 'Pushover', reference: 'r', sinceMs: 0 };
  const all = [
    ...[1, 2, 3].map(() => askAnswer(channel, question, asking)),
    ...[1, 2, 3].map(() => deliver(channel, messageOf(incidentMessage()), asking.signal)),
  ];
  for (const expected of [2, 2, 2, 2, 1, 1]) {
    await until('the next request', () => open.length >= expected);
    expect(open).toHaveLength(expected);
    open.shift()!();
  }
  await Promise.all(all);
  expect(receiver.messages.slice(4).map(({ path }) => path.split('/')[3])).toEqual([
    'receipts',
    'receipts',
  ]);
});

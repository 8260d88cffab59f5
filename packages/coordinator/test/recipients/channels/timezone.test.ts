/** A channel's time zone. */
import { channelParser } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import { incidentMessage, messageOf } from '../../support/messages.ts';
import { startReceiver } from '../../support/receiver.ts';

test.each([
  ['Europe/Berlin', '2026-01-31T23:30:05.000Z', '2026-02-01 00:30 CET'],
  ['Europe/Berlin', '2026-07-01T12:00:00.000Z', '2026-07-01 14:00 CEST'],
  ['Asia/Kolkata', '2026-07-01T12:00:00.000Z', '2026-07-01 17:30 GMT+5:30'],
  ['America/New_York', '2026-07-01T12:00:00.000Z', '2026-07-01 08:00 EDT'],
])('%s shows %s as %s', async (timezone, since, shown) => {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  const channel = { id: 'chat', type: 'slack', url: receiver.url, timezone } as const;
  await deliver(channel, messageOf(incidentMessage({ since })), AbortSignal.timeout(60_000));
  const text = JSON.stringify(receiver.messages[0]?.body);
  expect(text).toContain(shown);
  expect(text).not.toContain('UTC');
});

test('an unknown time zone is refused', () => {
  const channel = { id: 'chat', type: 'slack', url: 'https://chat.example/', timezone: 'Berlin' };
  expect(() => channelParser.parse(channel)).toThrow(/timezone.*such as Europe\/Berlin/);
});

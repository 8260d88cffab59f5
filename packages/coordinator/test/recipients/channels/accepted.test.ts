/** A message counts as delivered only if the service has taken it for a person. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { groupMessages } from '../../../src/messages/message.ts';
import { deliver } from '../../support/deliver.ts';
import { incidentMessage, messageOf } from '../../support/messages.ts';
import { startService } from '../../support/services/service.ts';

const signal = new AbortController().signal;
const OPENED = incidentMessage();
const TAKEN = incidentMessage({ type: 'incident.acknowledged' });
const AGAIN = { ...incidentMessage({ type: 'incident.escalated' }), reopens: true };

/**
 * Rings for an alert whose key is not open, as both services document. Opsgenie closes one only after a while, which
 * here lasts until its status has been asked for twice.
 */
async function startPager(type: 'pagerduty' | 'opsgenie' | 'jsm') {
  const pager = { rings: 0, isOpen: false, isAcknowledged: false, losesAnswer: false };
  let closesAfter = 0;
  const apiUrl = await startService(({ path, bytes }) => {
    if (path.includes('/requests/')) {
      if (--closesAfter > 0) return { status: 404, body: {} };
      pager.isOpen = false;
      return { status: 200, body: { data: { success: true } } };
    }
    const { event_action: action = /close|acknowledge/.exec(path)?.[0] ?? 'trigger' } = JSON.parse(
      String(bytes),
    ) as { event_action?: string };
    if (action === 'close') closesAfter = 2;
    else if (action === 'resolve') pager.isOpen = false;
    else if (action === 'acknowledge') pager.isAcknowledged = true;
    else if (!pager.isOpen) {
      Object.assign(pager, { rings: pager.rings + 1, isOpen: true, isAcknowledged: false });
      if (pager.losesAnswer) return { status: 502, body: {} };
    }
    return { status: 202, body: { requestId: 'r-1' } };
  });
  const channel = { id: 'p', type, apiUrl, apiKey: 'key', routingKey: 'key' } as OpenedChannel;
  return { pager, channel };
}

test.each(['pagerduty', 'opsgenie', 'jsm'] as const)(
  '%s rings again after an acknowledgement, and not for a retry',
  async (type) => {
    const { pager, channel } = await startPager(type);
    for (const one of [OPENED, TAKEN]) await deliver(channel, messageOf(one), signal);
    pager.losesAnswer = true;
    expect(await deliver(channel, messageOf(AGAIN), signal)).toMatchObject({
      ok: false,
      hasClosed: true,
    });
    const retry = { ...messageOf(AGAIN), hasClosed: true };
    expect(await deliver(channel, retry, signal)).toEqual({ ok: true });
    expect(pager).toMatchObject({ rings: 2, isOpen: true, isAcknowledged: false });
  },
);

test('an acknowledgement that ends within one message does not silence the pager', async () => {
  const { pager, channel } = await startPager('pagerduty');
  await deliver(channel, messageOf(groupMessages([OPENED, TAKEN, AGAIN], 0)), signal);
  expect(pager).toMatchObject({ rings: 1, isAcknowledged: false });
});

test('Pushover without a device is a failure', async () => {
  const body = { status: 1, info: 'no active devices to send to', request: 'r' };
  const apiUrl = await startService(() => ({ status: 200, body }));
  const channel = { id: 'p', type: 'pushover', apiUrl, token: 'token', user: 'key' } as const;
  expect(await deliver(channel, messageOf(OPENED), signal)).toMatchObject({
    ok: false,
    retry: 'slowly',
    error: expect.stringContaining('has no active device') as string,
  });
});

/** A rule that replaces the first step, and inherits the second. */
import { describeGap, type PlanResult } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { dailyTurns, describeGaps, idle } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { invite } from '../../support/people.ts';
import { startInboxes } from '../../support/inboxes.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const { webhook } = await startInboxes();
const mail = (name: string) => `${name}@example.com`;
const NAMES = ['sam', 'kim'];

async function apply(...notify: string[]): Promise<string[]> {
  const body = {
    monitors: [idle('shop'), idle('blog')],
    channels: [webhook('chat')],
    rotations: [dailyTurns('bakers', NAMES.map(mail))],
    personalChannels: NAMES.map((name) => ({
      id: `${name}-push`,
      person: mail(name),
      by: 'channel',
      channel: webhook(name),
    })),
    routing: {
      notify: ['rotation:bakers'],
      escalate: [{ after: '10m', notify: ['rotation:bakers/next'] }],
      routes: [{ match: { monitors: ['shop'] }, notify }],
    },
  };
  const answer = await api.call<PlanResult>('POST', '/v1/apply', { body });
  expect(answer.status < 300 ? '' : answer.text).toBe('');
  return (answer.body.gaps ?? []).map(describeGap);
}

test('a rule that pages only the next person is a gap, and the edit that causes it says so', async () => {
  for (const name of NAMES) await invite(api, mail(name), { role: 'responder' });
  await apply('chat', 'rotation:bakers');
  expect(await describeGaps(api)).toEqual([]);
  const skips =
    '1 monitor skips the person on call, and pages the next one: only rotation:bakers/next is notified (shop)';
  expect(await apply('chat')).toEqual([skips]);
  expect(await describeGaps(api)).toEqual([skips]);
  await apply('chat', ...NAMES.map((name) => `person:${mail(name)}`));
  expect(await describeGaps(api)).toEqual([]);
});

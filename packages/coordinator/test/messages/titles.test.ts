/** A lock screen shows only the title, so that has the state of each alert. */
import { expect, onTestFinished, test } from 'vitest';
import type { IncidentMessage } from '../../src/messages/kinds/incident.ts';
import { isAcknowledgeable } from '../../src/messages/message.ts';
import { buildStory, type Message } from '../../src/messages/story.ts';
import { deliver } from '../support/deliver.ts';
import { GROUP, incidentMessage, messageOf, PAYLOADS } from '../support/messages.ts';
import { startReceiver } from '../support/receiver.ts';

const reason = 'HTTP 503 Service Unavailable';

const about = (id: string, type: IncidentMessage['type']) =>
  incidentMessage({ incident: id, type, reason, monitor: { id, name: id, target: '' } });

/** What Twilio is given to write or to say. */
async function phone(by: 'sms' | 'call', payload: Message): Promise<unknown> {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  const account = { accountSid: 'AC1', authToken: 't', from: '+4930123456', to: ['+4930111111'] };
  const channel = { id: 'a', type: 'twilio', apiUrl: receiver.url, by, ...account } as const;
  await deliver(channel, messageOf(payload), AbortSignal.timeout(30_000));
  return receiver.messages[0]?.body[by === 'sms' ? 'Body' : 'Twiml'];
}

test('a call reads only the alerts that need an answer, and a text has all', async () => {
  const acknowledged = { by: 'ada@example.com', name: 'Ada', note: null };
  const alerts = [
    about('over', 'incident.resolved'),
    { ...about('taken', 'incident.acknowledged'), acknowledged },
    { ...about('changed', 'incident.updated'), acknowledged },
    about('a', 'incident.opened'),
    about('b', 'incident.opened'),
  ];
  expect(await phone('call', { ...GROUP, alerts })).toContain(`). b is down: ${reason}.</Say>`);
  expect(await phone('sms', { ...GROUP, alerts })).toMatch(/\nb .*\ntaken .*\nchanged .*\nover /);
});

test.each(['Rack2', 'A rack with a long name '.repeat(4)])(
  'the recovery of %s says what is still down',
  async (name) => {
    const message = about('rack2', 'incident.resolved');
    const monitors = ['Rack7', 'Rack8'].map((id) => ({ id, name: id }));
    const up = { how: 'recovered', count: 6, first: { id: 'rack2', name } } as const;
    const end = { sinceMs: Date.parse(message.since), laterMs: 0, monitors: [up] };
    expect(
      await phone('sms', { ...message, end, others: { down: 2, recovered: 5, monitors } }),
    ).toContain(', and 5 monitors with it; 2 more are not up yet\nNot up yet: Rack7, Rack8');
  },
);

test('a title counts by state', () => {
  const alerts = [
    about('a', 'incident.resolved'),
    about('b', 'incident.resolved'),
    about('c', 'incident.opened'),
  ];
  expect(buildStory({ ...GROUP, alerts }).title).toBe(`c is down: ${reason} (2 others recovered)`);
  alerts.push(about('d', 'incident.opened'));
  expect(buildStory({ ...GROUP, alerts }).title).toMatch(/ \(\+1 more, 2 others recovered\)$/);
});

test('news of an acknowledged alert says who has it, makes no sound and asks for nothing', () => {
  const acknowledged = { by: 'ada@example.com', name: 'Ada', note: null };
  const asking = PAYLOADS.filter(isAcknowledgeable).map((one) => ({ ...one, acknowledged }));
  const steps = (['updated', 'escalated', 'reminder'] as const).map((step) =>
    incidentMessage({ type: `incident.${step}`, acknowledged }),
  );
  for (const message of [...asking, ...steps]) {
    const { title, alert, isQuiet } = buildStory(message);
    expect(title).toContain(', acknowledged by Ada');
    expect([isQuiet ?? alert === 'acknowledge', isAcknowledgeable(message)]).toEqual([true, false]);
  }
});

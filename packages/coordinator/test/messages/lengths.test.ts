/** What messages say of an outage's age, length and size. */
import { expect, test } from 'vitest';
import { recoveredMessages } from '../../src/messages/kinds/notice.ts';
import { LocalTime } from '../../src/messages/local-time.ts';
import { groupMessages, messageOf } from '../../src/messages/message.ts';
import { buildStory } from '../../src/messages/story.ts';
import { listVariables } from '../../src/messages/wording/variables.ts';
import { incidentMessage } from '../support/messages.ts';

const START_MS = Date.parse('2030-01-01T01:00:00.000Z');
const at = (seconds: number): string => new Date(START_MS + seconds * 1_000).toISOString();
const opened = incidentMessage({
  type: 'incident.opened',
  beganAt: at(0),
  since: at(5),
  at: at(5),
});

function sendAfter(seconds: number) {
  const atMs = START_MS + seconds * 1_000;
  const message = messageOf({ alert: opened.incident, step: 'opened', news: 1 }, opened, { atMs });
  return listVariables(buildStory(message), message, new LocalTime(atMs));
}

test('a page that was held has the present length, and an old one says so', () => {
  expect([6, 65, 10_800].map((seconds) => sendAfter(seconds).duration)).toEqual([
    '5 s',
    '1 min 5 s',
    '3 h',
  ]);
  expect(sendAfter(65).title).not.toContain('so far');
  expect(sendAfter(10_800).title).toContain('is down, for 3 h so far');
});

test('an outage that began unseen gives no certain start', () => {
  expect(buildStory(opened).lead).toMatch(/^Since /);
  expect(buildStory({ ...opened, beganUnseen: true }).lead).toMatch(/^At least since /);
});

const resolved = {
  ...opened,
  type: 'incident.resolved',
  verdict: 'up',
  at: at(245),
  endedAt: at(240),
  outageMs: 240_000,
} as const;

test('a recovery names the part that was maintenance', () => {
  expect(buildStory(resolved).title).toMatch(/is up again after 4 min$/);
  expect(buildStory({ ...resolved, beganAt: at(146) }).title).toContain(
    'after 4 min, of which 2 min 26 s were planned',
  );
});

test('a message of several counts the monitors of a group', () => {
  const monitor = { ...opened.monitor, id: 'other', name: 'other' };
  const two = { ...resolved, monitor, others: { down: 0, recovered: 1, monitors: [] } };
  expect(buildStory(groupMessages([two, opened], START_MS)).title).toContain(
    '(2 others recovered)',
  );
});

test('the recovery of an unrecorded outage names the monitor as its page did', () => {
  const detail = 'Web shop (Berlin) is down (timeout)';
  const notice = {
    topic: 'outage.unrecorded',
    subject: 'shop',
    detail,
    sinceMs: START_MS,
  } as const;
  expect(recoveredMessages([notice], START_MS, '')[0]?.summary).toBe(
    'No longer reported as down: Web shop (Berlin)',
  );
});

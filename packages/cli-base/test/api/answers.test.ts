/** The command line reads the answers of a newer server. */
import { CheckEvent, NoticeResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { answerParser } from '../../src/api/answers.ts';

const ID = '01900000-0000-7000-8000-000000000001';
const events = answerParser(CheckEvent);
const verdict = {
  type: 'check.verdict',
  id: ID,
  at: '2026-01-31T12:00:00.000Z',
  verdict: 'up',
  required: 2,
  up: ['eu'],
  down: [],
  abstained: [],
};

test.each([
  ['field', { ...verdict, later: { nested: true } }],
  ['value', { ...verdict, verdict: 'later' }],
  ['member of a union', { type: 'check.later', anything: 1 }],
])('an unknown %s is kept', (_what, event) => {
  expect(events.parse(event)).toEqual(event);
});

test('an unknown topic of a notice is accepted', () => {
  expect(answerParser(NoticeResource.properties.topic).parse('later.topic')).toBe('later.topic');
});

test.each([
  { ...verdict, up: undefined },
  { ...verdict, verdict: 7 },
])('what it knows must still be right', (event) => {
  expect(() => events.parse(event)).toThrow(/is not valid/);
});

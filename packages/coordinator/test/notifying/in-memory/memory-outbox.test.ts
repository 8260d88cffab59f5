/** What the router in memory decides again, because its copy is older than the last message. */
import { expect, test } from 'vitest';
import { MemoryOutbox } from '../../../src/notifying/in-memory/memory-outbox.ts';
import { SentPages } from '../../../src/notifying/repair/sent-pages.ts';
import { incidentMessage } from '../../support/messages.ts';

const NOW_MS = Date.parse('2030-01-01T00:00:00Z');
const SENT_MS = NOW_MS - 10_000;
const message = incidentMessage({
  type: 'incident.escalated',
  at: new Date(SENT_MS).toISOString(),
});

test.each([
  ['is not repeated if it has arrived', 'delivered', { status: 'pending' }, true],
  ['is repeated if that is uncertain', 'uncertain', { status: 'pending' }, false],
  [
    'does not stand for the next, if the copy has it',
    'delivered',
    { status: 'firing', lastAtMs: SENT_MS },
    false,
  ],
] as const)('an escalation %s', (_, outcome, state, isSettled) => {
  const alert = { facts: { key: message.incident }, receivers: [{ channel: 'ben', state }] };
  const sent = new SentPages();
  sent.note({ id: 'one', channel: 'ben', payload: message, outcome, sentAtMs: SENT_MS });
  const outbox = new MemoryOutbox({
    sent,
    clock: () => NOW_MS,
    snapshot: () => ({ state: { alerts: new Map([[message.incident, alert]]) } }),
    store: { findAlert: () => alert, isUnrecorded: () => false },
  } as never);
  const item = { alert: message.incident, step: 'escalated', news: 1 } as const;
  outbox.add([{ channel: 'ben', alerts: [{ item, message }] }], {} as never);
  expect(outbox.isSettled).toBe(isSettled);
});

import type { IncidentAlert } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { describeUnnotified } from '../../src/model/delivery.ts';

const unsent = { channel: 'ops', firstToldAt: null, lastToldAt: null, held: null };
const heldBy = (kind: string) => ({ ...unsent, held: { kind, why: '', by: null, until: null } });
const queued = { ...unsent, firstToldAt: '2026-01-31T12:00:00.000Z' };
const refused = { ...queued, delivery: { state: 'given_up', attempts: 3, lastError: 'HTTP 500' } };

test.each([
  ['its group has paged', [heldBy('inhibition'), heldBy('escalation')], 'open', 'covered'],
  ['its group had paged', [heldBy('inhibition')], 'resolved', 'covered'],
  ['a message of its own is queued too', [heldBy('inhibition'), queued], 'open', 'pending'],
  ['a message of its own has failed', [heldBy('inhibition'), refused], 'open', 'not delivered'],
  ['it is silenced', [heldBy('silence')], 'open', 'pending'],
  ['it was silenced throughout', [heldBy('silence')], 'resolved', 'no'],
] as const)('an incident without a delivered message: %s', (_, alerts, state, words) => {
  expect(describeUnnotified(alerts as readonly IncidentAlert[], state)).toBe(words);
});

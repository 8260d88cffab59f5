/** The API's document describes every message that a webhook can get. */
import { WebhookMessage, WebhookNotification } from '@trustmonitor/protocol';
import { Value } from 'typebox/value';
import { expect, test } from 'vitest';
import { KINDS } from '../../src/messages/story.ts';
import { PAYLOADS } from '../support/messages.ts';

test('it has the types that the kinds of message have', () => {
  expect(
    WebhookNotification.anyOf.flatMap(({ properties }) => properties.type.enum).toSorted(),
  ).toEqual(KINDS.flatMap(({ types }) => Object.keys(types)).toSorted());
});

test('it accepts a message of each type', () => {
  expect(PAYLOADS.filter((payload) => !Value.Check(WebhookMessage, payload))).toEqual([]);
});

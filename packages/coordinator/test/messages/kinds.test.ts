/** Walks the registry: a kind of message that can remind and escalate can be acknowledged. */
import { expect, test } from 'vitest';
import { isAcknowledgeable, messageOf } from '../../src/messages/message.ts';
import { ALERT_KINDS, buildStory, KINDS, type AlertMessage } from '../../src/messages/story.ts';
import { INCIDENT, PAYLOADS } from '../support/messages.ts';

/** The samples are as earlier releases queued them. These fields are added when they are stored or routed. */
const STORED: Readonly<Record<string, object>> = {
  'monitor.anomalous': { warning: INCIDENT },
  'monitoring.failing': { notice: INCIDENT },
  'monitoring.unknown': { notice: INCIDENT },
  'monitor.flapping': { openIncident: INCIDENT },
};

function listSamples({ types }: { readonly types: object }): AlertMessage[] {
  const [sample] = PAYLOADS.filter(({ type }) => type in types);
  return sample === undefined
    ? []
    : Object.keys(types).map((type) => ({ ...sample, ...STORED[type], type }) as AlertMessage);
}

const asks = (message: AlertMessage): boolean => buildStory(message).alert === 'open';

test.for(ALERT_KINDS.map((kind) => [Object.keys(kind.types)[0], kind] as const))(
  'the kind of %s can be acknowledged exactly where it asks for a response',
  ([, kind]) => {
    const samples = listSamples(kind);
    expect(samples.filter(asks)).not.toEqual([]);
    expect(samples.filter(isAcknowledgeable)).toEqual(samples.filter(asks));
    // An alert about flapping is acknowledged through its incident.
    for (const message of samples.filter(asks).filter((one) => !('openIncident' in one))) {
      const { keys } = buildStory(message);
      const item = { alert: 'incident' in message ? message.incident : keys[0]!, news: 1 };
      const at = (step: 'escalated' | 'reminder' | 'acknowledged') =>
        messageOf({ ...item, step }, message, { atMs: 0 });
      expect([at('escalated'), at('reminder')].map(isAcknowledgeable)).toEqual([true, true]);
      expect(buildStory(at('acknowledged'))).toMatchObject({ alert: 'acknowledge', keys });
    }
  },
);

test('no other kind asks for a response', () => {
  const others = KINDS.filter((kind) => !(ALERT_KINDS as readonly object[]).includes(kind));
  expect(
    others
      .flatMap(listSamples)
      .filter(asks)
      .map(({ type }) => type),
  ).toEqual([]);
});

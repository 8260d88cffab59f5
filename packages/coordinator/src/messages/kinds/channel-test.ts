/** The test of a channel. */
import { formatTimestamp, type Timestamp } from '@trustmonitor/protocol';
import type { MessageKind } from '../kind.ts';
import { fact } from '../story-facts.ts';

export interface TestMessage {
  readonly type: 'channel.test';
  readonly at: Timestamp;
  readonly summary: string;
}

export function writeTest(channel: string, actor: string, atMs: number): TestMessage {
  const summary = `A test of the channel ${channel}, asked for by ${actor}`;
  return { type: 'channel.test', at: formatTimestamp(atMs), summary };
}

/** Often the first that a client hears, who knows neither the channel's id nor who asked. */
export function writeClientTest(operator: string | undefined, atMs: number): TestMessage {
  const summary = `This is a test. ${operator === undefined ? 'You will be notified' : `${operator} will notify you`} here when one of your services is down, and when it is up again`;
  return { type: 'channel.test', at: formatTimestamp(atMs), summary };
}

export const CHANNEL_TEST: MessageKind<TestMessage> = {
  types: { 'channel.test': 'tested' },
  describe: ({ type, at }, time) => ({
    facts: [fact('Sent at', time.show(at))],
    severity: 'info',
    alert: 'pulse',
    keys: [type],
  }),
};

/** Which alerts pass the quiet hours of a phone with Pushover. */
import { expect, onTestFinished, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import { incidentMessage, messageOf } from '../../support/messages.ts';
import { startReceiver } from '../../support/receiver.ts';

test.each([
  ['down', '2'],
  ['partial', '1'],
  ['degraded', '0'],
] as const)(
  'with emergencies, a monitor that is %s has the priority %s',
  async (verdict, priority) => {
    const receiver = await startReceiver();
    onTestFinished(() => receiver.close());
    const keys = { token: 't', user: 'u', critical: 'emergency' } as const;
    const channel = { id: 'a', type: 'pushover', apiUrl: receiver.url, ...keys } as const;
    await deliver(channel, messageOf(incidentMessage({ verdict })), AbortSignal.timeout(30_000));
    expect(receiver.messages).toMatchObject([{ body: { priority } }]);
  },
);

import type { Envelope, KeyRing } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import type { ApiClient } from '../../support/api-client.ts';

/** Waits until the newest key ring has it. */
export const untilWitnessKey = (api: ApiClient, name: string) =>
  until(`the witness key of ${name}`, async () => {
    const { body } = await api.call<Envelope[]>(
      'GET',
      '/.well-known/trustmonitor/keyring.json?newest=true',
    );
    const { keys } = JSON.parse(atob(body.at(-1)!.payload)) as KeyRing;
    return keys.some(({ agent, role }) => agent === name && role === 'agent-witness');
  });

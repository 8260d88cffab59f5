/** Says how many witnesses can still be lost, or what blocks the log and how to get out. */
import { WitnessesResource, isTrustMonitorError } from '@trustmonitor/protocol';
import { describeWitnesses } from '@trustmonitor/protocol/diagnosis';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { asInstalled } from './output/report-error.ts';

/** After a change of the key ring, which has succeeded whatever the answer is. */
export async function reportWitnesses(
  options: ApiOptions,
  { settings, terminal }: Context,
): Promise<void> {
  try {
    const api = await connectApi(options, settings);
    const witnesses = await api.get('/v1/log/witnesses', WitnessesResource);
    const words = describeWitnesses(witnesses);
    if (words === null) return;
    terminal.say(`${witnesses.blockedBy === null ? '' : 'Warning: '}${words.seen}.`);
    if (words.advice !== null) terminal.say(asInstalled(`Next, ${words.advice}.`, settings));
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    if (error.code === 'stack.not_running') return;
    terminal.say(`The coordinator does not say how many witnesses can be lost: ${error.message}`);
  }
}

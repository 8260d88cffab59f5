/** Says how many witnesses can still be lost, or what blocks the log and how to get out. */
import { WitnessesResource, isTrustMonitorError } from '@trustmonitor/protocol';
import { connectApi } from './api/client.ts';
import type { ApiOptions } from './api/locate.ts';
import type { Context } from './context.ts';
import { asInstalled } from './output/report-error.ts';
import { plural } from './output/words.ts';

interface Description {
  readonly seen: string;
  /** Null if there is nothing to do. */
  readonly advice: string | null;
}

const MANUAL = 'see "If witnesses are lost permanently" in docs/log.md';

/** Null if the log needs no agent. */
export function describeWitnesses(witnesses: WitnessesResource): Description | null {
  const { spare, lost, revoked, blockedBy } = witnesses;
  if (blockedBy !== null) return describeBlock(blockedBy);
  if (spare === null) return null;
  const seen = `${count(witnesses)}; ${spare === 0 ? 'none' : spare} can still be lost before evidence stops`;
  if (lost.length > 0) {
    return {
      seen,
      advice: `bring back ${lost.join(', ')}, or run \`trustmonitor agents revoke\` for each, and then \`trustmonitor keys vouch\``,
    };
  }
  const advice = 'run `trustmonitor keys vouch`: until then, a revoked witness raises the majority';
  return { seen, advice: revoked.length > 0 ? advice : null };
}

function describeBlock(block: NonNullable<WitnessesResource['blockedBy']>): Description {
  const { earlier, recoverable, lost } = block;
  const what = earlier
    ? 'the witnesses of an earlier key ring block the log'
    : 'the log is blocked';
  const steps = [
    ...(lost.length > 0 ? ['`trustmonitor agents revoke` for each lost agent'] : []),
    ...(lost.length > 0 || !earlier ? ['`trustmonitor keys vouch`'] : []),
    '`trustmonitor keys root --pin -o root.json`',
  ];
  const pin = `run ${steps.join(', then ')}; restart each coordinator with that root file, and give it to your readers (${MANUAL})`;
  return {
    seen: `no evidence is issued, because ${what}: only ${count(block)}`,
    advice: recoverable ? `bring back ${lost.join(', ')}. If that is impossible, ${pin}` : pin,
  };
}

function count({
  alive,
  lost,
  revoked,
}: Pick<WitnessesResource, 'alive' | 'lost' | 'revoked'>): string {
  const all = plural(alive.length + lost.length + revoked.length, 'witness', 'witnesses');
  const missing = Object.entries({ lost, revoked })
    .filter(([, agents]) => agents.length > 0)
    .map(([state, agents]) => `${state}: ${agents.join(', ')}`);
  return `${alive.length} of ${all} can cosign${missing.length > 0 ? ` (${missing.join('; ')})` : ''}`;
}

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

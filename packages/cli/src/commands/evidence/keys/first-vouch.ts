/**
 * `trustmonitor keys vouch --wait-for`: the root signs once, for the first agent of each new region. A coordinator
 * that could have any agent vouched for would need no root, so anything unexpected is left to a person.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { mayWitness, vouchedRing, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  TrustMonitorError,
  isTrustMonitorError,
  type AgentResource,
  type RingKey,
} from '@trustmonitor/protocol';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { openChain } from './chain.ts';
import { changeRing, rootSigners } from './change.ts';
import type { ChangeOptions } from './options.ts';

/** The lifetime of a join token. */
const WAIT_MS = 3_600_000;
/** Outlasts a restart of the server. */
const AWAY_MS = 120_000;
const POLL_MS = 1_000;

type Seen = Pick<AgentResource, 'agent' | 'state'>;

export async function vouchOnceJoined(
  regions: readonly string[],
  options: ChangeOptions,
  context: Context,
): Promise<void> {
  const first = await openChain(options, context.settings);
  // Read now: the operator is told to move the key off the machine.
  const signers = await rootSigners(options, first, first.ring.document.root.keys);
  context.terminal.print(`Waiting for the agents of ${regions.join(', ')}.`);
  const deadline = performance.now() + WAIT_MS;
  let answeredAt = performance.now();
  for (;;) {
    await pause(POLL_MS);
    const isLate = performance.now() > deadline;
    try {
      const { ring } = await openChain(options, context.settings);
      const agents = await (await connectApi(options, context.settings)).agents();
      if (regions.every((region) => isVouched(ring, region))) return;
      if (isReady(ring, agents, regions, isLate)) {
        await changeRing({ ...options, signers }, context, ({ ring: now }) => {
          // The root signs what was looked at, and nothing that joined since.
          if (now.digest !== ring.digest)
            throw new TrustMonitorError('conflict', 'the key ring changed');
          return { ring: vouchedRing(now.ring) };
        });
        return;
      }
      answeredAt = performance.now();
    } catch (error) {
      const isFinal = isTrustMonitorError(error, 'config.invalid');
      if (isFinal || performance.now() > answeredAt + AWAY_MS) throw error;
    }
    if (isLate) throw leftToYou('the agents have not connected within an hour');
  }
}

const isVouched = (ring: TrustedKeyRing, region: string): boolean =>
  ring.trustedKeysOf('agent-vote').some((key) => key.region === region && ring.vouchesFor(key.kid));

/**
 * Waits for all regions unless `isLate`: one or two witnesses alone could not be replaced. Throws `config.invalid`
 * for an agent that was not expected.
 */
export function isReady(
  ring: TrustedKeyRing,
  agents: readonly Seen[],
  regions: readonly string[],
  isLate: boolean,
): boolean {
  const open = new Set(regions.filter((region) => !isVouched(ring, region)));
  const joined = ring.trustedKeysOf('agent-vote').filter(({ kid }) => !ring.vouchesFor(kid));
  for (const { agent, region } of joined) {
    if (!open.delete(region ?? ''))
      throw leftToYou(`${agent ?? '-'} joined ${region ?? '-'} unexpectedly`);
  }
  const strangers = ring
    .trustedKeysOf('agent-witness')
    .filter(
      ({ kid, agent }) => !ring.vouchesFor(kid) && !joined.some((key) => key.agent === agent),
    );
  if (strangers.length > 0) throw leftToYou('a witness joined that is not a voter');
  // An agent's witness key follows its first keepalive.
  const witnesses = new Set(ring.trustedKeysOf('agent-witness').map(({ agent }) => agent));
  const isAlive = ({ agent: name, region }: RingKey) =>
    (witnesses.has(name) || !mayWitness(ring, { agent: name ?? '', region: region ?? '' })) &&
    agents.some(({ agent, state }) => agent === name && state === 'alive');
  return joined.length > 0 && (isLate || open.size === 0) && joined.every(isAlive);
}

const leftToYou = (why: string): TrustMonitorError =>
  new TrustMonitorError('config.invalid', `${why}, so the root has not vouched`, {
    hint: 'look at `trustmonitor agents list`, then run `trustmonitor keys vouch`',
  });

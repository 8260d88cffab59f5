/** `trustmonitor keys list` */
import { rootFingerprint, type TrustedKeyRing } from '@trustmonitor/evidence';
import { isTiebreaker, type RingKey } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { openChain } from './chain.ts';

export function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list the keys of the newest key ring')
    .action(async (options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const { ring, servedRoot } = await openChain(options, settings);
      if (servedRoot !== undefined)
        terminal.say(
          `This is the server’s own word. Its fingerprint is ${rootFingerprint(servedRoot)}.`,
        );
      if (options.json === true) {
        terminal.json(ring.document);
        return;
      }
      const { version, root, keys, expires, delegation } = ring.document;
      terminal.table(keys, columnsOf(ring, Date.now()));
      const roots = root.keys.map(({ kid }) => kid).join(', ');
      terminal.say(`\nVersion ${version}, valid until ${expires}.`);
      terminal.say(`Signed by ${root.threshold} of the roots ${roots}.`);
      const regions = delegation?.regions.map(({ region, group }) => `${region} (${group})`) ?? [];
      terminal.say(
        ring.isWitnessed
          ? 'The root vouches for the agents; the next version needs their witnesses.'
          : 'The coordinator vouches for the agents: "keys vouch" has the root do it.',
      );
      if (delegation === undefined) terminal.say('Agents are enrolled by the root alone.');
      else terminal.say(`Agents may join: ${regions.join(', ') || 'no region'}.`);
    });
}

function columnsOf(ring: TrustedKeyRing, nowMs: number): Column<RingKey>[] {
  return [
    { title: 'ROLE', cell: ({ role }) => role },
    { title: 'AGENT', cell: ({ agent }) => agent ?? '-' },
    { title: 'REGION', cell: ({ region }) => region ?? '-' },
    { title: 'VOTING GROUP', cell: ({ group }) => group ?? '-' },
    { title: 'OPERATOR', cell: ({ operator }) => operator ?? '-' },
    { title: 'STATE', cell: (key) => stateOf(key, ring, nowMs) },
    { title: 'KEY', cell: ({ kid }) => kid },
  ];
}

function stateOf(key: RingKey, ring: TrustedKeyRing, nowMs: number) {
  const { revokedAtLogSize } = key;
  const { end } = key.validFor;
  if (isTiebreaker(key)) return { text: 'held by the root', colour: 'green' as const };
  if (revokedAtLogSize !== null) {
    return { text: `revoked from log entry ${revokedAtLogSize}`, colour: 'red' as const };
  }
  if (!ring.isTrusted(key)) return { text: 'set aside', colour: 'red' as const };
  if (!ring.vouchesFor(key.kid)) return { text: 'good, enrolled', colour: 'yellow' as const };
  if (end === null) return { text: 'good', colour: 'green' as const };
  const hasEnded = Date.parse(end) <= nowMs;
  return { text: `${hasEnded ? 'ended' : 'ends'} ${end}`, colour: 'yellow' as const };
}

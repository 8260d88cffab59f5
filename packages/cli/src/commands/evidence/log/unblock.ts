/** `trustmonitor log unblock`: continues the log without witnesses that cannot come back. */
import { route } from '@trustmonitor/client';
import {
  breakTie,
  cosignatureTime,
  parseNote,
  rootFingerprint,
  vouchedRing,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  KeyRingResource,
  TiebreakResource,
  TrustMonitorError,
  WitnessesResource,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { copyFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { writeRootFile } from '@trustmonitor/supervisor/stack/keys';
import { waitForStart } from '../../../platform/wait-for-start.ts';
import { openChain, refuseWithoutRoot, type Chain } from '../keys/chain.ts';
import { changeNewestRing, rootSigners } from '../keys/change.ts';
import { withRootKeyFile, type ChangeOptions } from '../keys/options.ts';
import { pinNewest } from '../keys/root.ts';
import { declareMissingEntries } from './continue.ts';

const WAIT_MS = 60_000;
const POLL_MS = 500;

export function unblockCommand(context: Context): Command {
  return withRootKeyFile(new Command('unblock'))
    .description('continue the log without witnesses that are revoked or permanently lost')
    .argument('[agent...]', 'lost agents, which are deleted')
    .addHelpText('after', NOTES)
    .action(async (lost: string[], options: ChangeOptions) => {
      await waitForStart(options, context);
      await unblock(lost, options, context);
    });
}

const NOTES = `
If one of two witnesses is gone, the root key stands in for it, and root.json stays the same.
Otherwise the command writes a new root.json, which your readers need. "doctor" says which applies.`;

async function unblock(lost: string[], given: ChangeOptions, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const api = await connectApi(given, settings);
  const before = await api.get('/v1/log/witnesses', WitnessesResource);
  if (before.blockedBy === null && before.revoked.length + lost.length === 0) {
    terminal.say('The log is not blocked, so nothing was changed.');
    return;
  }
  const chain = await openChain(given, settings);
  const signers = await rootSigners(given, chain, chain.ring.document.root.keys);
  requireNamed(lost, before, chain.ring);
  const needsPin = before.blockedBy !== null && before.blockedBy.keepsRootFile !== true;
  if (needsPin && chain.servedRoot !== undefined) refuseWithoutRoot(chain.paths);

  for (const agent of lost.filter((one) => chain.ring.hasAgent(one))) {
    await api.post(route('/v1/agents/{agent}/revoke', { agent }), KeyRingResource);
    terminal.say(`${agent} is revoked.`);
  }
  const options = { ...given, signers };
  await changeNewestRing(options, context, ({ ring }) => ({ ring: vouchedRing(ring.document) }));
  if (needsPin) await pin(await openChain(options, settings), context);
  await declareMissingEntries(options, context);
  await awaitCosignatures(api, (await openChain(options, settings)).ring, signers[0]);
  const unchanged = needsPin ? '' : ', and root.json stays the same';
  terminal.say(`Evidence is available again${unchanged}.`);
}

/** Only the operator can know that an agent will not come back. */
function requireNamed(named: string[], now: WitnessesResource, ring: TrustedKeyRing): void {
  const lost = [...new Set([...now.lost, ...(now.blockedBy?.lost ?? [])])];
  const gone = [...lost, ...now.revoked, ...(now.blockedBy?.revoked ?? [])];
  const command = ['trustmonitor log unblock', ...lost].join(' ');
  const wrong = named.find((agent) => !gone.includes(agent));
  if (wrong !== undefined) {
    const what = ring.hasAgent(wrong) ? 'is not a lost witness' : 'is not an agent';
    throw new TrustMonitorError('config.invalid', `${wrong} ${what}, so nothing was changed`, {
      hint: `run "${command}"`,
    });
  }
  const unnamed = lost.filter((agent) => !named.includes(agent));
  if (unnamed.length === 0) return;
  const message = `the log also waits for ${unnamed.join(', ')}, so nothing was changed`;
  throw new TrustMonitorError('config.invalid', message, {
    hint: `bring them back, or delete them permanently with "${command}"`,
  });
}

async function pin({ paths, root, ring }: Chain, { terminal }: Context): Promise<void> {
  const kept = `${paths.rootFile}.before-${ring.version}`;
  const pinned = pinNewest(root, ring);
  await copyFile(paths.rootFile, kept);
  await writeRootFile(paths, pinned);
  terminal.say(`Wrote ${paths.rootFile}. Copy it to any coordinator that has a file of its own.`);
  terminal.say(`Give your readers that file, or its fingerprint: ${rootFingerprint(pinned)}`);
  terminal.say(`Evidence that was saved earlier needs the old one, which is now ${kept}.`);
}

/** Until no witnesses of an earlier key ring are needed. Throws `evidence.pending`. */
async function awaitCosignatures(
  api: ApiClient,
  ring: TrustedKeyRing,
  root: Signer,
): Promise<void> {
  const deadline = performance.now() + WAIT_MS;
  while (performance.now() < deadline) {
    const { cosignedKeyring, tied } = await api.get('/v1/log/tiebreak', TiebreakResource);
    if (cosignedKeyring >= ring.version) return;
    if (tied !== null && isCosignedByAll(tied.note, ring)) {
      const line = breakTie(tied.note, root, ring.network, Date.now());
      try {
        await api.post('/v1/log/tiebreak', TiebreakResource, { size: tied.size, line });
      } catch (error) {
        if (!isTrustMonitorError(error, 'conflict')) throw error;
      }
    }
    await sleep(POLL_MS);
  }
  throw new TrustMonitorError('evidence.pending', 'the witnesses have not cosigned the log yet', {
    hint: 'run "trustmonitor doctor" to see which are missing, and then this command again',
  });
}

/** The root remembers no checkpoints. It relies on the remaining agents to have seen only this history. */
function isCosignedByAll(note: string, ring: TrustedKeyRing): boolean {
  const agents = ring.trustedKeysOf('agent-witness').map(({ agent }) => agent);
  return (ring.policy?.witnesses ?? [])
    .filter(({ name }) => agents.includes(name))
    .every(({ key }) => cosignatureTime(parseNote(note), key, nodeVerifier) !== null);
}

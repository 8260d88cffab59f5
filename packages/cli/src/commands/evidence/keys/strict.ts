/** `trustmonitor keys strict` */
import { rootFingerprint, strictRootFile, vouchedRing } from '@trustmonitor/evidence';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { writeRootFile } from '@trustmonitor/supervisor/stack/keys';
import { openChain, refuseWithoutRoot } from './chain.ts';
import { changeRing } from './change.ts';
import { isDeferred, withRoot, type ChangeOptions } from './options.ts';

export function strictCommand(context: Context): Command {
  return withRoot(new Command('strict'))
    .description('sign the agents’ keys, and write a root file that refuses weaker evidence')
    .action((options: ChangeOptions) => makeStrict(options, context));
}

async function makeStrict(options: ChangeOptions, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const before = await openChain(options, settings);
  // It rewrites the root file, which the coordinators read.
  if (before.servedRoot !== undefined) refuseWithoutRoot(before.paths);
  if (!before.ring.isWitnessed) {
    await changeRing(options, context, ({ ring: { ring } }) => ({ ring: vouchedRing(ring) }));
    if (isDeferred(options)) {
      terminal.say(`Once it is published, run "${settings.commandName} keys strict" again.`);
      return;
    }
  }
  const { paths, ring, root } = await openChain(options, settings);
  const strict = strictRootFile(root, ring, Date.now());
  if (strict === root) {
    terminal.say(`The network is strict already. Its fingerprint is ${rootFingerprint(root)}.`);
    return;
  }
  await writeRootFile(paths, strict);
  terminal.say(`Wrote ${paths.rootFile}. Copy it to any coordinator that has a file of its own.`);
  terminal.say(`Give your readers that file, or its fingerprint: ${rootFingerprint(strict)}`);
  terminal.say('The earlier file and fingerprint go on working, and accept weaker evidence.');
}

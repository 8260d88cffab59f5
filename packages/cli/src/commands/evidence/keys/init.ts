/** `trustmonitor keys init`: the key ceremony of a new network. */
import { brokerTrustOf } from '@trustmonitor/bus';
import { jwkOf, rootFileOf, signKeyRing } from '@trustmonitor/evidence';
import { generateSigner, saveSigner, type NodeSigner } from '@trustmonitor/evidence/node';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { renderTrust } from '@trustmonitor/servers';
import { Command } from 'commander';
import { join } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  collectRegion,
  dataOption,
  positiveInteger,
  type NewRegion,
} from '../../../platform/input/options.ts';
import {
  hideFromGit,
  ensurePrivateFolder,
  readIfExists,
  writeAtomically,
} from '@trustmonitor/cli-base/data-folder/files';
import { firstRing, vouchedFromStart } from '@trustmonitor/supervisor/stack/key-ring';
import { ensureKeys } from '@trustmonitor/supervisor/stack/keys';
import type { Member } from '@trustmonitor/supervisor/stack/members';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { newPassphrase } from './options.ts';

interface Options {
  readonly data?: string;
  readonly network?: string;
  readonly region?: NewRegion[];
  readonly roots: number;
  readonly threshold?: number;
  readonly passphrase: boolean;
  readonly passphraseFile?: string;
}

export function initCommand(context: Context): Command {
  return new Command('init')
    .description('create the keys of a new installation and its first key ring')
    .option(...dataOption)
    .option('--network <name>', 'its name (TM_NETWORK)')
    .option(
      '--region <spec...>',
      'region=voting-group or region=voting-group@operator: where agents may join',
      collectRegion,
    )
    .option('--roots <n>', 'root keys', positiveInteger, 1)
    .option('--threshold <n>', 'how many of them must sign (a majority)', positiveInteger)
    .option('--passphrase-file <file>', 'file whose first line locks the root keys')
    .option('--no-passphrase', 'leave the root keys unlocked: for testing only')
    .addHelpText('after', NOTES)
    .action(async (options: Options) => {
      const { settings, terminal } = context;
      const passphrase = options.passphrase
        ? await newPassphrase(options.passphraseFile)
        : undefined;
      const made = await holdCeremony({
        dataDirectory: options.data ?? settings.dataDirectory,
        network: options.network ?? settings.network,
        regions: options.region ?? [],
        roots: options.roots,
        threshold: options.threshold ?? Math.floor(options.roots / 2) + 1,
        passphrase,
      });
      terminal.print(made.rootFile);
      terminal.say(`\nMade ${made.rootKeyFiles.length} root key(s): move them off this machine.`);
      for (const file of made.rootKeyFiles) terminal.say(`  ${file}`);
      terminal.say('A running coordinator does not need them. Outsiders pin the root file above.');
      terminal.say(
        `Evidence is issued once the agents have joined and you run "${settings.commandName} keys vouch".`,
      );
    });
}

const NOTES = `
The data folder then holds what a coordinator needs: root.json, keyring.json and keys/.
Root keys are PKCS#8 PEM; locked ones use PBES2 (openssl pkey reads them).`;

interface CeremonyOptions {
  readonly dataDirectory: string;
  readonly network: string;
  readonly regions: readonly NewRegion[];
  readonly roots: number;
  readonly threshold: number;
  /** Encrypts the root keys, if set. */
  readonly passphrase: string | undefined;
  /** An agent on this machine, which the root vouches for at once. */
  readonly own?: Member | undefined;
  /** Of the key ring. Default: a year. */
  readonly lifetimeMs?: number;
}

/** Throws `key.invalid` if the folder already has a network: its root must never be replaced. */
export async function holdCeremony(options: CeremonyOptions) {
  const { network, threshold, roots, regions, passphrase, own } = options;
  const paths = pathsOf(options.dataDirectory);
  if (threshold > roots) {
    throw new TrustMonitorError('config.invalid', `${threshold} of ${roots} roots cannot sign`, {
      where: '--threshold',
    });
  }
  await ensurePrivateFolder(paths.keysFolder);
  await hideFromGit(paths.root);
  if ((await readIfExists(paths.rootFile)) !== null) {
    throw new TrustMonitorError('key.invalid', `${paths.root} belongs to a network already`, {
      where: paths.rootFile,
      hint: 'choose another --data: outsiders have pinned that root',
    });
  }
  const signers: [NodeSigner, ...NodeSigner[]] = [generateSigner()];
  while (signers.length < roots) signers.push(generateSigner());
  const files = signers.map((_, i) =>
    i === 0 ? paths.rootKeyFile : join(paths.keysFolder, `root-${i + 1}.key`),
  );
  for (const [i, signer] of signers.entries()) saveSigner(files[i] ?? '', signer, passphrase);
  const keys = signers.map(({ publicKey }) => jwkOf(publicKey));
  const rootFile = `${JSON.stringify(rootFileOf({ network, root: { threshold, keys } }), null, 2)}\n`;
  await writeAtomically(paths.rootFile, rootFile, 0o644);
  const stackKeys = await ensureKeys(paths, network);
  const ring = firstRing(stackKeys, [...regions], Date.now(), own && [own], options.lifetimeMs);
  const first = own === undefined ? { ...ring, strict: true as const } : vouchedFromStart(ring);
  const envelope = signKeyRing(first, signers);
  // Imported here, so that the other `keys` commands do not load the coordinator.
  const { ensureSharedSecrets } = await import('@trustmonitor/coordinator/for-commands');
  // All coordinators share these secrets, so they must exist before the first one starts.
  await ensureSharedSecrets(paths);
  const trust = renderTrust(await brokerTrustOf(stackKeys.broker, network));
  await writeAtomically(paths.natsTrustFile, `${trust.join('\n')}\n`, 0o644);
  await writeAtomically(paths.keyringFile, `${JSON.stringify([envelope])}\n`, 0o644);
  return { rootFile: rootFile.trimEnd(), rootKeyFiles: files };
}

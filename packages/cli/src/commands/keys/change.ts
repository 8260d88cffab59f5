/** Builds, signs and publishes a key ring change that needs the root. */
import { signKeyRing, vouchedRing, type Signer, type TrustedKeyRing } from '@trustmonitor/evidence';
import { isEncrypted, loadSigner } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type KeyRing, type RootKey } from '@trustmonitor/protocol';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Context } from '../../context.ts';
import { validityAfter } from '../../stack/key-ring.ts';
import { openChain, type Chain } from './chain.ts';
import { readPassphrase, type ChangeOptions } from './options.ts';

export interface Change {
  /** The new ring. `changeRing` sets its version, predecessor and times. */
  readonly ring: KeyRing;
  /** Roots that sign in addition to those of the previous version. */
  readonly newRoots?: readonly Signer[];
}

/** Returns the new ring. With `--draft`, writes it to a file instead of publishing it. */
export async function changeRing(
  options: ChangeOptions,
  { settings, terminal }: Context,
  change: (chain: Chain, issuedAt: string) => Change | Promise<Change>,
): Promise<KeyRing> {
  const chain = await openChain(options, settings);
  const { issuedAt, expires } = validityAfter(chain.ring, Date.now());
  const { ring: changed, newRoots = [] } = await change(chain, issuedAt);
  const ring = changed.succession === 'witnessed' ? vouchedRing(changed) : changed;
  for (const agent of unvouchedAgents(chain.ring)) terminal.say(`The root vouches for ${agent}`);
  const next: KeyRing = {
    ...ring,
    version: chain.ring.version + 1,
    prev: chain.ring.digest,
    issuedAt,
    expires,
    ...(ring.delegation && { delegation: { ...ring.delegation, expires } }),
  };
  const signers = await rootSigners(options, chain, chain.ring.ring.root.keys);
  const envelope = signKeyRing(next, [...signers, ...newRoots] as [Signer, ...Signer[]]);
  if (options.draft !== undefined) {
    await writeFile(options.draft, `${JSON.stringify(envelope, null, 2)}\n`);
    terminal.say(`Wrote ${options.draft}: version ${next.version}, signed by ${signers.length}.`);
    terminal.say(
      `Other roots add theirs with "${settings.commandName} keys sign", then publish it.`,
    );
    return next;
  }
  await chain.publish([envelope]);
  terminal.say(`Key ring version ${next.version} is active (${chain.where}).`);
  return next;
}

/** Agents signed only by the enrolment key, for the root's holder to review. */
function unvouchedAgents(ring: TrustedKeyRing): string[] {
  return ring
    .standingKeysOf('agent-vote')
    .filter(({ kid }) => !ring.vouchesFor(kid))
    .map(({ agent, region, operator, kid }) => {
      const by = operator === null ? '' : `, run by ${operator}`;
      return `${agent ?? '-'} in ${region ?? '-'}${by}: key ${kid}`;
    });
}

/** The roots whose keys are on this machine. Throws `key.missing`, `key.invalid`. */
export async function rootSigners(
  { rootKey, passphraseFile }: Pick<ChangeOptions, 'rootKey' | 'passphraseFile'>,
  { paths }: Pick<Chain, 'paths'>,
  roots: readonly RootKey[],
): Promise<[Signer, ...Signer[]]> {
  const files = rootKey ?? [paths.rootKeyFile];
  const signers: Signer[] = [];
  for (const file of files.map((name) => resolve(name))) {
    const passphrase = isEncrypted(file)
      ? await readPassphrase(passphraseFile, `Passphrase of ${file}: `)
      : undefined;
    const signer = loadSigner(file, passphrase);
    if (!roots.some(({ kid }) => kid === signer.kid)) {
      throw new TrustMonitorError(
        'key.invalid',
        `${file} is not a current root key of this network`,
        {
          where: file,
          hint: `its roots are ${roots.map(({ kid }) => kid).join(', ')}`,
        },
      );
    }
    signers.push(signer);
  }
  return signers as [Signer, ...Signer[]];
}

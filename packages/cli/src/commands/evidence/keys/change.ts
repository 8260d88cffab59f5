/** Builds, signs and publishes a key ring change that needs the root. */
import {
  continuityAfter,
  signKeyRing,
  vouchWithoutOffline,
  withTiebreaker,
  type Signer,
} from '@trustmonitor/evidence';
import {
  DAY_MS,
  TrustMonitorError,
  isTrustMonitorError,
  parseTimestamp,
  type Envelope,
  type LogGap,
  type KeyRing,
  type RingCover,
  type RootFile,
  type RootKey,
} from '@trustmonitor/protocol';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import { serverAround } from '@trustmonitor/cli-base/data-folder/installed-server';
import { INSTALLED_LIFETIME_MS, validityAfter } from '@trustmonitor/supervisor/stack/key-ring';
import { describePublished, openChain, type Chain } from './chain.ts';
import { writeRequest } from './request.ts';
import { changesInWords } from './review.ts';
import type { ChangeOptions } from './options.ts';
import { openRootKeyFile } from './root-key-file.ts';

/** How long a draft or a request may travel before it is published. */
const DRAFT_DAYS = 7;
const MAX_ATTEMPTS = 5;

export interface Change {
  /** The new ring. `changeRing` sets its version, predecessor and times. */
  readonly ring: KeyRing;
  /** Roots that sign in addition to those of the previous version. */
  readonly newRoots?: readonly Signer[];
  /** A gap of the log that this version declares. */
  readonly gap?: LogGap;
  /** Covers besides those of a late renewal. */
  readonly covers?: readonly RingCover[];
}

/** Returns the new ring. With `--draft` or `--request`, writes it to a file instead of publishing it. */
export async function changeRing(
  options: ChangeOptions,
  { settings, terminal }: Context,
  change: (chain: Chain, issuedAt: string) => Change | Promise<Change>,
): Promise<KeyRing> {
  const chain = await openChain(options, settings);
  // First, so that nothing is said or written without the key.
  const signers =
    options.request === undefined
      ? await rootSigners(options, chain, chain.ring.document.root.keys)
      : [];
  const file = options.request ?? options.draft;
  const lifetimeMs = serverAround(chain.paths.root) === null ? undefined : INSTALLED_LIFETIME_MS;
  const { issuedAt, expires } = validityAfter(chain.ring, Date.now(), lifetimeMs);
  const { ring: changed, newRoots = [], gap, covers = [] } = await change(chain, issuedAt);
  const vouched = changed.succession === 'witnessed' ? await vouch(changed, chain) : changed;
  const ring = withTiebreaker(vouched, chain.ring.document, [...signers, ...newRoots]);
  const publishByMs =
    file === undefined ? undefined : parseTimestamp(issuedAt) + DRAFT_DAYS * DAY_MS;
  const continuity = continuityAfter(chain.ring, issuedAt, publishByMs);
  const next: KeyRing = {
    ...ring,
    version: chain.ring.version + 1,
    prev: chain.ring.digest,
    issuedAt,
    expires,
    ...(ring.delegation && { delegation: { ...ring.delegation, expires } }),
    ...continuity,
    ...(covers.length > 0 && { covers: [...(continuity.covers ?? []), ...covers] }),
    ...(gap && { gaps: [...(ring.gaps ?? []), gap] }),
  };
  if (options.request !== undefined) {
    await writeRequest(options.request, chain, next, newRoots);
    terminal.say(`Wrote ${options.request}. Where the root key is, run:`);
    terminal.say(
      `  ${settings.commandName} keys sign ${options.request} --root-key root.key --output answer.json`,
    );
    terminal.say(`Then, here and within ${DRAFT_DAYS} days:`);
    terminal.say(`  ${settings.commandName} keys publish answer.json`);
    return next;
  }
  const envelope = signKeyRing(next, [...signers, ...newRoots] as [Signer, ...Signer[]]);
  if (options.draft === undefined)
    await publish(envelope, chain, () => openChain(options, settings));
  for (const line of changesInWords(chain.ring, next)) terminal.say(line);
  if (options.draft !== undefined) {
    await writeFile(options.draft, `${JSON.stringify(envelope, null, 2)}\n`);
    terminal.say(`Wrote ${options.draft}: version ${next.version}, signed by ${signers.length}.`);
    terminal.say(
      `Other roots add theirs with "${settings.commandName} keys sign", then publish it.`,
    );
    return next;
  }
  terminal.say(describePublished(chain, next.version));
  return next;
}

/** As `changeRing`, but starts again if another change came first. For a `change` without side effects. */
export const changeNewestRing: typeof changeRing = async (options, context, change) => {
  const askedOnce = { ...options, passphrases: options.passphrases ?? {} };
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await changeRing(askedOnce, context, change);
    } catch (error) {
      if (attempt === MAX_ATTEMPTS || !isTrustMonitorError(error, 'conflict')) throw error;
    }
  }
};

/** Throws `conflict` if another change came first. */
async function publish(
  envelope: Envelope,
  chain: Chain,
  reopen: () => Promise<Chain>,
): Promise<void> {
  try {
    await chain.publish([envelope]);
  } catch (cause) {
    const isRefused = isTrustMonitorError(cause, 'input.invalid');
    if (!isRefused || (await reopen()).ring.digest === chain.ring.digest) throw cause;
    throw new TrustMonitorError(
      'conflict',
      'another change of the key ring came first, so this one was not made',
      {
        hint: 'run the command again',
        cause,
      },
    );
  }
}

async function vouch(changed: KeyRing, chain: Chain): Promise<KeyRing> {
  const offline = await chain.listOffline();
  return vouchWithoutOffline(changed, chain.ring, (agent) => offline.includes(agent));
}

/** The roots whose keys are on this machine. Throws `key.missing`, `key.invalid`. */
export async function rootSigners(
  {
    rootKey,
    passphraseFile,
    passphrases = {},
    signers: held,
  }: Pick<ChangeOptions, 'rootKey' | 'passphraseFile' | 'passphrases' | 'signers'>,
  { paths, servedRoot }: Pick<Chain, 'paths' | 'servedRoot'>,
  roots: readonly RootKey[],
): Promise<[Signer, ...Signer[]]> {
  if (held !== undefined) return held;
  const files = rootKey ?? [paths.rootKeyFile];
  const signers: Signer[] = [];
  for (const file of files.map((name) => resolve(name))) {
    if (!existsSync(file)) throw noRootKey(file, rootKey !== undefined);
    const { signer } = await openRootKeyFile(
      file,
      { passphrases, ...(passphraseFile !== undefined && { passphraseFile }) },
      paths,
    );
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
  if (servedRoot !== undefined) requireRecognised(servedRoot, signers);
  return signers as [Signer, ...Signer[]];
}

/** A server could list this key in a ring of its own making. Only a ring that goes back to the key itself is signed. */
function requireRecognised({ keys, threshold }: RootFile, signers: readonly Signer[]): void {
  const others = keys.filter(({ kid }) => !signers.some((signer) => signer.kid === kid));
  if (others.length < threshold) return;
  throw new TrustMonitorError(
    'config.invalid',
    'the server’s root file also has other roots, so your key cannot confirm it and nothing was signed',
    { where: '--data', hint: 'name a folder that holds your own copy of the network’s root.json' },
  );
}

function noRootKey(file: string, wasNamed: boolean): TrustMonitorError {
  const what = wasNamed ? `there is no file ${file}` : 'the root key is not on this machine';
  return new TrustMonitorError('key.missing', `${what}, so nothing was signed`, {
    where: '--root-key',
    hint: 'name your offline copy with --root-key FILE, or add --request FILE to sign on another machine',
  });
}

/** `trustmonitor keys rotate ROLE` */
import { jwkOf, type Signer } from '@trustmonitor/evidence';
import { generateSigner, isEncrypted, saveSigner } from '@trustmonitor/evidence/node';
import {
  DAY_MS,
  formatTimestamp,
  parseTimestamp,
  PUSH,
  TrustMonitorError,
  type KeyRing,
  type RingKey,
} from '@trustmonitor/protocol';
import { Argument, Command } from 'commander';
import { rename } from 'node:fs/promises';
import { localPaths } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { positiveInteger } from '../../../platform/input/options.ts';
import { changeRing, type Change } from './change.ts';
import { isDeferred, readPassphrase, withRoot, type ChangeOptions } from './options.ts';

const KEY_FILES = {
  'coordinator-report': 'reportKeyFile',
  push: 'pushKeyFile',
  enrolment: 'enrolmentKeyFile',
  root: 'rootKeyFile',
} as const;
type Role = keyof typeof KEY_FILES;

/** Instructions for the machines that have the old key. */
const NEXT_STEP: Readonly<Record<Role, string | null>> = {
  'coordinator-report':
    'Copy it to TM_REPORT_KEY_FILE on each coordinator: it is used within seconds. ' +
    'Where systemd passes it on as a credential, restart the coordinator.',
  push: 'Copy it to TM_PUSH_KEY_FILE on each coordinator, and restart them.',
  enrolment: 'Copy it to TM_ENROLMENT_KEY_FILE on each coordinator, and restart them.',
  root: null,
};

export function rotateCommand(context: Context): Command {
  return withRoot(new Command('rotate'))
    .description('replace a key with a new one')
    .addArgument(new Argument('<role>', 'the key to replace').choices(Object.keys(KEY_FILES)))
    .option('--overlap-days <n>', 'how long the old key stays valid', positiveInteger, 7)
    .addHelpText('after', NOTES)
    .action(async (role: Role, options: ChangeOptions & { overlapDays: number }) => {
      const { terminal } = context;
      const { file, isServed } = await rotate(role, options, context);
      if (!isDeferred(options)) terminal.say(`The new key is in ${file}.`);
      else
        terminal.say(
          `The new key is in ${file}: once the change is published, rename it without ".next".`,
        );
      const next = NEXT_STEP[role];
      if (next !== null && (isServed || isDeferred(options))) terminal.say(next);
    });
}

const NOTES = `
An agent's keys are replaced by joining again: agents add --region REGION --agent NAME.
The log's key names the log: it is not rotated.`;

/** `file` holds the new key. Unless the ring `isServed`, a running coordinator would refuse it. */
async function rotate(
  role: Role,
  options: ChangeOptions & { readonly overlapDays: number },
  context: Context,
): Promise<{ file: string; isServed: boolean }> {
  const file = localPaths(options, context.settings)[KEY_FILES[role]];
  const next = `${file}.next`;
  let isServed = false;
  await changeRing(options, context, async (chain, issuedAt) => {
    isServed = chain.isServed;
    const signer = generateSigner();
    const isLocked = role === 'root' && isEncrypted(options.rootKey?.[0] ?? file);
    const passphrase = isLocked
      ? await readPassphrase(options.passphraseFile, 'Passphrase for the new key: ')
      : undefined;
    saveSigner(next, signer, passphrase);
    return changeOf(role, chain.ring.document, signer, issuedAt, options.overlapDays * DAY_MS);
  });
  if (isDeferred(options)) return { file: next, isServed };
  await rename(file, `${file}.before`).catch(() => undefined);
  await rename(next, file);
  return { file, isServed };
}

function changeOf(
  role: Role,
  ring: KeyRing,
  signer: Signer,
  issuedAt: string,
  overlapMs: number,
): Change {
  const jwk = jwkOf(signer.publicKey);
  if (role === 'root') {
    const [, ...others] = ring.root.keys;
    return {
      ring: { ...ring, root: { ...ring.root, keys: [jwk, ...others] } },
      newRoots: [signer],
    };
  }
  if (role === 'enrolment') {
    const { delegation } = ring;
    if (delegation === undefined) {
      throw new TrustMonitorError('config.invalid', 'the key ring has no enrolment key', {
        hint: 'name a region first: regions add',
      });
    }
    return { ring: { ...ring, delegation: { ...delegation, key: jwk } } };
  }
  const isOld = (key: RingKey): boolean =>
    role === 'push' ? key.agent === PUSH.agent : key.role === role;
  const end = formatTimestamp(parseTimestamp(issuedAt) + overlapMs);
  const old = ring.keys.find((key) => isOld(key) && key.validFor.end === null);
  if (old === undefined) {
    throw new TrustMonitorError('config.invalid', `the key ring has no ${role} key to replace`);
  }
  const retired = ring.keys.map((key) =>
    isOld(key) && key.validFor.end === null ? { ...key, validFor: { ...key.validFor, end } } : key,
  );
  const fresh: RingKey = { ...old, ...jwk, validFor: { start: issuedAt, end: null } };
  return { ring: { ...ring, keys: [...retired, fresh] } };
}

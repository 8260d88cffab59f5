/** `trustmonitor release sign|verify`: the `SHA256SUMS` of a folder of downloads, in a DSSE envelope. */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { publicKeyOf, signEnvelope, verifyEnvelope } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  decodeText,
  Envelope,
  parserOf,
  TrustMonitorError,
  type RootFile,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { readBounded, readRootFile } from '@trustmonitor/cli-base/input/files';
import { dataOption, knownRootOption } from '../../platform/input/options.ts';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { readKnownRoot } from '../evidence/verify/root.ts';
import { rootSigners } from '../evidence/keys/change.ts';
import type { ChangeOptions } from '../evidence/keys/options.ts';
import { chooseRoot } from '../evidence/pinned-root.ts';

const PAYLOAD_TYPE = 'text/vnd.trustmonitor.sha256sums';
const SIGNED = 'SHA256SUMS.dsse.json';
/** Beside it, for readers who have only the fingerprint. */
const ROOT = 'SHA256SUMS.root.json';
const MAX_BYTES = 1_048_576;

export function command(context: Context): Command {
  const command = new Command('release');
  command
    .command('sign')
    .description(`sign the SHA256SUMS of a folder with root keys, as ${SIGNED}`)
    .argument('<folder>', 'the archives, the SBOM and their SHA256SUMS')
    .option(...dataOption)
    .option('--root-key <file...>', 'root key files (keys/root.key in the data folder)')
    .option('--passphrase-file <file>', 'file whose first line is the root key’s passphrase')
    .action((folder: string, options: ChangeOptions) => sign(folder, options, context));
  command
    .command('verify')
    .description(`verify downloads against the ${SIGNED} beside them`)
    .argument('<file...>', 'archives, packages or the SBOM')
    .requiredOption(...knownRootOption)
    .action(async (files: string[], { root }: { root: string }) =>
      verify(files, await readKnownRoot(root), context),
    );
  return command;
}

async function sign(
  folder: string,
  options: ChangeOptions,
  { settings, terminal }: Context,
): Promise<void> {
  const paths = pathsOf(options.data ?? settings.dataDirectory);
  const root = await readRootFile(paths.rootFile);
  const sums = await readBounded(join(folder, 'SHA256SUMS'), MAX_BYTES, 'checksum file');
  const envelope = signEnvelope(
    PAYLOAD_TYPE,
    sums,
    ...(await rootSigners(options, { paths }, root.keys)),
  );
  signedLines(envelope, root);
  await writeAtomically(join(folder, SIGNED), `${JSON.stringify(envelope, null, 2)}\n`, 0o644);
  await writeAtomically(join(folder, ROOT), `${JSON.stringify(root)}\n`, 0o644);
  terminal.say(`Wrote ${join(folder, SIGNED)} and ${ROOT}.`);
}

async function verify(
  files: readonly string[],
  known: RootFile | string,
  context: Context,
): Promise<void> {
  for (const file of files) {
    const root =
      typeof known === 'string' ? chooseRoot(known, [await readRootBeside(file)]) : known;
    const signed = join(dirname(file), SIGNED);
    const text = decodeText(await readBounded(signed, MAX_BYTES, 'signature file'), signed);
    const lines = signedLines(parserOf(Envelope, 'input.malformed').parseJson(text, signed), root);
    const isSigned = lines.includes(`${await sha256Of(file)}  ${basename(file)}`);
    context.terminal.print(
      isSigned
        ? `ok    ${file}`
        : `FAIL  ${file} is not what ${root.network} signed under that name`,
    );
    if (!isSigned) context.exitCode = EXIT.failed;
  }
}

function readRootBeside(file: string): Promise<RootFile> {
  const path = join(dirname(file), ROOT);
  if (existsSync(path)) return readRootFile(path);
  throw new TrustMonitorError('config.invalid', `a fingerprint needs the keys in ${path}`, {
    where: '--root',
    hint: 'download that file with the release, or save the publisher’s root.json under that name',
  });
}

/** Throws `key.unknown` or `signature.invalid`. */
function signedLines(envelope: Envelope, root: RootFile): string[] {
  const known = new Map(root.keys.map((key) => [key.kid, { publicKey: publicKeyOf(key) }]));
  const { payload, keys } = verifyEnvelope(
    envelope,
    PAYLOAD_TYPE,
    (kid) => known.get(kid),
    nodeVerifier,
  );
  if (keys.length >= root.threshold) return decodeText(payload).split('\n');
  throw new TrustMonitorError(
    'signature.invalid',
    `${root.threshold} root keys must sign the checksums, not ${keys.length}`,
    {
      hint: 'sign with several at once: --root-key root.key root-2.key',
    },
  );
}

async function sha256Of(file: string): Promise<string> {
  const hash = createHash('sha256');
  try {
    for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  } catch (cause) {
    throw new TrustMonitorError('not_found', `${file} cannot be read`, { where: file, cause });
  }
  return hash.digest('hex');
}

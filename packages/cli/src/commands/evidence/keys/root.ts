/** `trustmonitor keys root` */
import { rootFingerprint, withoutPin, type TrustedKeyRing } from '@trustmonitor/evidence';
import { decodeText, parserOf, RootFile } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../../platform/input/options.ts';
import { writeOutput } from '../../../platform/output/write-output.ts';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { dnsRecordOf } from '../verify/root.ts';
import { openChain } from './chain.ts';

const parser = parserOf(RootFile, 'input.malformed');

interface Options extends ApiOptions {
  readonly output?: string;
  readonly pin?: boolean;
  readonly fingerprint?: boolean;
  readonly sigstore?: boolean;
  readonly dns?: string;
}

export function rootCommand(context: Context): Command {
  return withApi(new Command('root'))
    .description('print the public root file that verifiers pin')
    .option('-o, --output <file>', 'write to a file')
    .option('--pin', 'pin the newest key ring too, as after most witnesses were lost')
    .option('--fingerprint', 'print only its fingerprint')
    .option('--dns <url>', 'print the DNS record that names it, with your public address')
    .addOption(
      new Option('--sigstore', 'print the trusted root for cosign instead').conflicts([
        'pin',
        'fingerprint',
        'dns',
      ]),
    )
    .action(async (options: Options) => {
      if (options.fingerprint === true || options.dns !== undefined) {
        await printShort(options, context);
      } else if (options.sigstore === true) {
        const api = await connectApi(options, context.settings);
        await writeOutput(options.output, await api.bytes('/v1/keys/sigstore'), context);
      } else {
        const read = options.pin === true ? pinnedFile : rootFile;
        await writeOutput(options.output, await read(options, context), context);
      }
    });
}

async function printShort(options: Options, context: Context): Promise<void> {
  const root = parser.parseJson(decodeText(await rootFile(options, context)), 'the root file');
  if (options.fingerprint === true) context.terminal.print(rootFingerprint(root));
  if (options.dns !== undefined) context.terminal.print(dnsRecordOf(root, options.dns));
}

/** Prefers the local data folder, which needs no running stack, to the API. */
async function rootFile(options: ApiOptions, { settings }: Context): Promise<Uint8Array> {
  if (options.url === undefined && settings.apiUrl === null) {
    const local = await readIfExists(localPaths(options, settings).rootFile);
    if (local !== null) return new TextEncoder().encode(local);
  }
  return (await connectApi(options, settings)).bytes('/v1/keys/root');
}

/** Pins the newest key ring that the local root file verifies. */
async function pinnedFile(options: ApiOptions, { settings }: Context): Promise<Uint8Array> {
  const { root, ring } = await openChain(options, settings);
  return new TextEncoder().encode(`${JSON.stringify(pinNewest(root, ring))}\n`);
}

export const pinNewest = (root: RootFile, { version, digest }: TrustedKeyRing): RootFile => ({
  ...withoutPin(root),
  keyring: { version, digest },
});

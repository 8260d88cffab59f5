/** `trustmonitor keys sign|publish FILE`: for root keys that are held on other machines. */
import {
  cosignKeyRing,
  coveredUntilMs,
  rootFileOf,
  rootFingerprint,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  decodeText,
  Envelope,
  parserOf,
  TrustMonitorError,
  type KeyRing,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../../platform/input/options.ts';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { readWithin } from '@trustmonitor/cli-base/read-within';
import { ringOf } from '@trustmonitor/supervisor/stack/key-ring-file';
import { describePublished, openChain } from './chain.ts';
import { rootSigners } from './change.ts';
import { withRootKey, type ChangeOptions } from './options.ts';
import { isRequest, openRequest } from './request.ts';
import { changesInWords } from './review.ts';

const envelopeParser = parserOf(Envelope, 'keyring.invalid');

export function signCommand(context: Context): Command {
  return withRootKey(new Command('sign'))
    .description('review a request or a draft, and sign it with this machine’s root key')
    .argument('<draft>', 'file that --request or --draft has written')
    .option('-o, --output <file>', 'write the answer there, and leave the request as it is')
    .action(async (draft: string, options: ChangeOptions & { readonly output?: string }) => {
      const { settings, terminal } = context;
      const text = await readText(draft);
      const { before, next } = isRequest(text)
        ? openRequest(text, draft)
        : { before: null, next: envelopeParser.parseJson(text, draft) };
      const ring = ringOf(next, draft);
      const paths = localPaths(options, settings);
      const signers = await rootSigners(options, { paths }, (before?.ring ?? ring).root.keys);
      const envelope = signers.reduce((signed, signer) => cosignKeyRing(signed, signer), next);
      const { output = draft } = options;
      await writeAtomically(output, `${JSON.stringify(envelope, null, 2)}\n`, 0o644);
      terminal.print(before === null ? JSON.stringify(ring, null, 2) : reviewOf(before, ring));
      terminal.say(`${output} has ${envelope.signatures.length} signatures now.`);
      if (before === null) return;
      terminal.say(
        `If that is what you meant, run "${settings.commandName} keys publish" with it on the server.`,
      );
    });
}

function reviewOf(before: TrustedKeyRing, ring: KeyRing): string {
  const fingerprint = rootFingerprint(rootFileOf((before.at(1) ?? before).ring));
  return [
    `Network ${ring.network}, root ${fingerprint}`,
    `Key ring version ${ring.version}, valid from ${ring.issuedAt} until ${ring.expires}`,
    ...changesInWords(before, ring),
  ].join('\n');
}

export function publishCommand(context: Context): Command {
  return withApi(new Command('publish'))
    .description('publish a signed draft, or the response to a request')
    .argument('<draft>', 'file with enough signatures')
    .action(async (draft: string, options: ApiOptions) => {
      const text = await readText(draft);
      if (isRequest(text)) {
        throw unusable(
          draft,
          'is a request that nobody has signed',
          'run "keys sign" with it where the root key is',
        );
      }
      const envelope = envelopeParser.parseJson(text, draft);
      const ring = ringOf(envelope, draft);
      const chain = await openChain(options, context.settings);
      requireCurrent(ring, chain.ring, draft);
      await chain.publish([envelope]);
      context.terminal.say(describePublished(chain, ring.version));
    });
}

/** After its cover ends, a version would void the evidence that was made meanwhile. */
function requireCurrent(ring: KeyRing, newest: TrustedKeyRing, file: string): void {
  const again = 'make the change again, and have it signed';
  if (ring.network === newest.network && ring.version <= newest.version) {
    throw unusable(
      file,
      `is version ${ring.version}, and the network has version ${newest.version} already`,
      again,
    );
  }
  const untilMs = coveredUntilMs(ring, newest.version);
  if (Number.isFinite(untilMs) && Date.now() >= untilMs) {
    throw unusable(file, `was made at ${ring.issuedAt}, which is too long ago`, again);
  }
}

const unusable = (file: string, why: string, hint: string) =>
  new TrustMonitorError('keyring.invalid', `${file} ${why}`, { where: file, hint });

/** Leaves room for the largest key ring, encoded and signed. */
const MAX_DRAFT_BYTES = 64 * 1024 * 1024;

async function readText(file: string): Promise<string> {
  const bytes = await readWithin(file, MAX_DRAFT_BYTES).catch((cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, { where: file, cause });
  });
  if (bytes === null)
    throw unusable(file, 'is larger than 64 MiB', 'check that it is the right file');
  return decodeText(bytes, file);
}

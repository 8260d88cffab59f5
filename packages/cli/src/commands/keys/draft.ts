/** `trustmonitor keys sign|publish DRAFT`: for root keys held in different places. */
import { cosignKeyRing } from '@trustmonitor/evidence';
import { decodeText, Envelope, parserOf, TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { readFile } from 'node:fs/promises';
import { localPaths, type ApiOptions } from '../../api/locate.ts';
import type { Context } from '../../context.ts';
import { withApi } from '../../input/options.ts';
import { writeAtomically } from '../../stack/files.ts';
import { ringOf } from '../../stack/key-ring-file.ts';
import { openChain } from './chain.ts';
import { rootSigners } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';

export function signCommand(context: Context): Command {
  return withRoot(new Command('sign'))
    .description('review a draft and sign it with this machine’s root key')
    .argument('<draft>', 'file that --draft has written')
    .action(async (draft: string, options: ChangeOptions) => {
      const paths = localPaths(options, context.settings);
      let envelope = await readDraft(draft);
      const ring = ringOf(envelope, draft);
      for (const signer of await rootSigners(options, { paths }, ring.root.keys)) {
        envelope = cosignKeyRing(envelope, signer);
      }
      await writeAtomically(draft, `${JSON.stringify(envelope, null, 2)}\n`, 0o644);
      context.terminal.print(JSON.stringify(ring, null, 2));
      context.terminal.say(`${draft} has ${envelope.signatures.length} signatures now.`);
    });
}

export function publishCommand(context: Context): Command {
  return withApi(new Command('publish'))
    .description('publish a signed draft')
    .argument('<draft>', 'file with enough signatures')
    .action(async (draft: string, options: ApiOptions) => {
      const envelope = await readDraft(draft);
      const chain = await openChain(options, context.settings);
      await chain.publish([envelope]);
      const { version } = ringOf(envelope, draft);
      context.terminal.say(`Key ring version ${version} is active (${chain.where}).`);
    });
}

const envelopeParser = parserOf(Envelope, 'keyring.invalid');

async function readDraft(file: string): Promise<Envelope> {
  const bytes = await readFile(file).catch((cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, { where: file, cause });
  });
  return envelopeParser.parseJson(decodeText(bytes, file), file);
}

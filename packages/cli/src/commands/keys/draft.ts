/** `trustmonitor keys sign|publish DRAFT`: for roots that are kept in different places. */
import { cosignKeyRing, decodeUtf8, payloadOf } from '@trustmonitor/evidence';
import {
  decodeText,
  Envelope,
  KeyRing,
  parserOf,
  PAYLOAD_TYPES,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { readFile } from 'node:fs/promises';
import type { ApiOptions } from '../../api/locate.ts';
import { action, type Context } from '../../context.ts';
import { withApi } from '../../input/options.ts';
import { writeWhole } from '../../stack/files.ts';
import { pathsOf } from '../../stack/paths.ts';
import { openChain } from './chain.ts';
import { rootSigners } from './change.ts';
import { withRoot, type ChangeOptions } from './options.ts';

export function draftCommands(context: Context): Command[] {
  return [signCommand(context), publishCommand(context)];
}

function signCommand(context: Context): Command {
  return withRoot(new Command('sign'))
    .description('review a draft and sign it with this machine’s root key')
    .argument('<draft>', 'file that --draft has written')
    .action(
      action(context, async (draft: string, options: ChangeOptions) => {
        const { text, signatures } = await signDraft(draft, options, context);
        context.terminal.print(text);
        context.terminal.say(`${draft} has ${signatures} signatures now.`);
        return undefined;
      }),
    );
}

function publishCommand(context: Context): Command {
  return withApi(new Command('publish'))
    .description('put a draft into force')
    .argument('<draft>', 'file with enough signatures')
    .action(
      action(context, async (draft: string, options: ApiOptions) => {
        const { version, where } = await publishDraft(draft, options, context);
        context.terminal.say(`Key ring version ${version} is in force (${where}).`);
        return undefined;
      }),
    );
}

const envelopeParser = parserOf(Envelope, 'keyring.invalid');
const ringParser = parserOf(KeyRing, 'keyring.invalid');

/** Returns the text that was signed: the signer should have read it. */
async function signDraft(
  file: string,
  options: ChangeOptions,
  { settings }: Context,
): Promise<{ text: string; signatures: number }> {
  const paths = pathsOf(options.data ?? settings.dataDirectory);
  const before = await readDraft(file);
  const ring = ringOf(before, file);
  let envelope = before;
  for (const signer of await rootSigners(options, { paths }, ring.root.keys)) {
    envelope = cosignKeyRing(envelope, signer);
  }
  await writeWhole(file, `${JSON.stringify(envelope, null, 2)}\n`, 0o644);
  return { text: JSON.stringify(ring, null, 2), signatures: envelope.signatures.length };
}

async function publishDraft(
  file: string,
  options: ApiOptions,
  { settings }: Context,
): Promise<{ version: number; where: string }> {
  const envelope = await readDraft(file);
  const chain = await openChain(options, settings);
  await chain.publish([envelope]);
  return { version: ringOf(envelope, file).version, where: chain.where };
}

async function readDraft(file: string): Promise<Envelope> {
  const bytes = await readFile(file).catch((cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, { where: file, cause });
  });
  return envelopeParser.parseJson(decodeText(bytes, file), file);
}

function ringOf(envelope: Envelope, file: string): KeyRing {
  return ringParser.parseJson(decodeUtf8(payloadOf(envelope, PAYLOAD_TYPES.keyring)), file);
}

/** `trustmonitor verify FILE... --root FINGERPRINT`: needs no network, no configuration, no stack. */
import { readProof, KeyRingMemory, type Authorities, type Proof } from '@trustmonitor/evidence';
import {
  nodeVerifier,
  pinnedAuthorities,
  readCertificates,
  readVerifyPage,
} from '@trustmonitor/evidence/node';
import { parseDuration, TrustMonitorError } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import { readEvidence } from '@trustmonitor/cli-base/input/evidence-files';
import { readBounded } from '@trustmonitor/cli-base/input/files';
import { collect, jsonOption } from '../../../platform/input/options.ts';
import { writeOutput } from '../../../platform/output/write-output.ts';
import { askNetwork, type NetworkCheck } from './online.ts';
import { fileAsJson, hasPassed, printFile, printLead, printTotal, type Checked } from './output.ts';
import { readKnownRoot } from './root.ts';
import { requireWorkingSignatures } from './self-test.ts';

interface Options {
  readonly root?: string;
  readonly savePage?: string;
  readonly minNotice?: number;
  readonly requireRule?: boolean;
  readonly authority?: readonly string[];
  readonly stampedWithin?: number;
  readonly url?: string;
  readonly tokenFile?: string;
  readonly format: 'text' | 'json';
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly quiet?: boolean;
  readonly printStatement?: boolean;
  readonly insecureIgnoreWitnesses?: boolean;
}

const MAX_TOKEN_BYTES = 4_096;
const MAX_CERTIFICATE_BYTES = 1_048_576;

/** `readPage` returns the standalone HTML verifier, for `--save-page`. */
export function command(
  context: Context,
  name: string,
  readPage: () => Promise<Uint8Array> = readVerifyPage,
): Command {
  return new Command(name)
    .argument(
      '[file...]',
      'report or incident as PDF or JSON, or a ZIP or folder of them ("-" is stdin)',
    )
    .option(
      '--root <root>',
      'required: fingerprint or root file that you trust, or dns:example.com',
    )
    .addOption(
      new Option('--format <format>', 'how to print').choices(['text', 'json']).default('text'),
    )
    .option(...jsonOption)
    .option('--verbose', 'list every check on a terminal too')
    .option('-q, --quiet', 'print only requested output; rely on the exit code')
    .option('--print-statement', 'print the verified statement (in-toto JSON) on stdout')
    .option(
      '--min-notice <time>',
      'of a report: maintenance counts only if announced so long before, such as 72h',
      (text) => parseDuration(text, '--min-notice'),
    )
    .option('--require-rule', "require that each incident's rule was logged beforehand")
    .option(
      '--authority <file>',
      'require a time-stamp by an authority with this certificate or CA; repeatable',
      collect,
    )
    .option('--stamped-within <time>', 'longest delay of a time-stamp (default: 2h)', (text) =>
      parseDuration(text, '--stamped-within'),
    )
    .option('--url <url>', 'ask the network, too: for later records, key rings and the log')
    .option('--token-file <file>', 'token with the scope read, for later records')
    .option('--insecure-ignore-witnesses', 'trust the log without witness cosignatures')
    .option('--save-page <file>', 'save the verifier as one HTML page, for any browser')
    .addHelpText(
      'after',
      '\nExit codes: 0 verified, 1 not verified, 2 no verdict: wrong usage, malformed input or an error.\n',
    )
    .action(async (paths: string[], options: Options) => {
      try {
        if (options.savePage !== undefined) {
          await writeOutput(options.savePage, await readPage(), context);
          if (paths.length === 0) return;
        }
        context.exitCode = await verify(paths, options, context);
      } catch (error) {
        const { reportError } = await import('../../../platform/output/report-error.ts');
        const code = reportError(error, context.terminal, context.settings);
        // Only a verdict may end with the code of "not verified".
        context.exitCode = code === EXIT.failed ? EXIT.usage : code;
      }
    });
}

async function verify(
  paths: readonly string[],
  options: Options,
  { terminal }: Context,
): Promise<ExitCode> {
  const known = await readKnownRoot(requireInputs(paths, options));
  const given = await readEvidence(paths);
  requireWorkingSignatures();
  const { evidence, roots, refused, skipped } = given;
  const manner = { ...options, nowMs: Date.now() };
  const how = {
    nowMs: manner.nowMs,
    verifier: nodeVerifier,
    memory: new KeyRingMemory(),
    insecureIgnoreWitnesses: options.insecureIgnoreWitnesses === true,
    minNoticeMs: options.minNotice ?? 0,
    requireRule: options.requireRule === true,
    authorities: await readAuthorities(options),
    maxStampDelayMs: options.stampedWithin,
  };
  const isJson = options.json === true || options.format === 'json';
  const isAlone = given.isPlain;
  const all: Checked[] = [];
  for (const file of evidence) {
    const proof = readProof(file.bytes, { known, offered: roots }, how);
    all.push({ file, proof, network: await networkChecks(file.bytes, proof, options) });
  }
  const passed = refused.length === 0 && all.every(hasPassed);
  if (isJson) {
    const files = all.map((one) => fileAsJson(one, manner));
    terminal.json(isAlone ? files[0] : { passed, files, refused, skipped });
  } else {
    printLead(all, given, manner, terminal);
    for (const checked of all) printFile(checked, isAlone, manner, terminal);
    printTotal(all, given, manner, terminal);
  }
  if (passed) return EXIT.ok;
  // A forgery outranks a file that cannot be read.
  return all.some((one) => !hasPassed(one) && !one.proof.report.malformed)
    ? EXIT.failed
    : EXIT.usage;
}

/** Online checks run only with `--url`, and only for a verified file. */
async function networkChecks(
  bytes: Uint8Array,
  proof: Proof,
  { url, tokenFile }: Options,
): Promise<readonly NetworkCheck[]> {
  if (url === undefined || !proof.report.passed || proof.key === null) return [];
  const token = tokenFile === undefined ? null : await readToken(tokenFile);
  const incident = proof.kind === 'incident' ? proof.story?.incident : null;
  return askNetwork(bytes, proof.key.root, { url, token }, incident ?? null);
}

async function readAuthorities({
  authority: files,
  stampedWithin,
}: Options): Promise<Authorities | undefined> {
  if (files === undefined) {
    if (stampedWithin === undefined) return undefined;
    throw new TrustMonitorError('config.invalid', 'no time-stamping authority is pinned', {
      where: '--stamped-within',
      hint: 'add --authority with its certificate, such as --authority tsa.pem',
    });
  }
  const read = async (file: string) =>
    readCertificates(await readBounded(file, MAX_CERTIFICATE_BYTES, 'certificate file'), file);
  return pinnedAuthorities((await Promise.all(files.map(read))).flat());
}

async function readToken(file: string): Promise<string> {
  const bytes = await readBounded(file, MAX_TOKEN_BYTES, 'token file');
  return new TextDecoder().decode(bytes).trim();
}

/** Returns the value of `--root`. */
function requireInputs(paths: readonly string[], { root }: Options): string {
  if (paths.length === 0) {
    throw new TrustMonitorError('config.invalid', 'name the evidence file to verify', {
      where: 'file',
    });
  }
  if (root !== undefined) return root;
  throw new TrustMonitorError('config.invalid', 'no trusted root key was given', {
    where: '--root',
    hint: "give the operator's fingerprint or root file, from a place that you trust, such as your contract; if you are the operator, give root.json in your data folder",
  });
}

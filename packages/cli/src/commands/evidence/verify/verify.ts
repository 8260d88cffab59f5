/** `trustmonitor verify BUNDLE --root FILE`: needs no network, no configuration, no stack. */
import { isReportFile, verifyBundle, verifyReport, type Authorities } from '@trustmonitor/evidence';
import {
  nodeVerifier,
  pinnedAuthorities,
  readCertificates,
  readVerifyPage,
} from '@trustmonitor/evidence/node';
import { parseDuration, TrustMonitorError, type RootFile } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '../../../platform/context.ts';
import { EXIT, type ExitCode } from '../../../platform/exit.ts';
import { readBounded, readBundle } from '../../../platform/input/files.ts';
import { collect } from '../../../platform/input/options.ts';
import { checkLines } from '../../../platform/output/table.ts';
import { writeOutput } from '../../../platform/output/write-output.ts';
import { askNetwork, type NetworkCheck } from './online.ts';
import { presentBundle, presentReport, type Presented } from './print.ts';
import { readRoot } from './root.ts';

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
    .argument('[file]', 'evidence bundle or uptime report ("-" is stdin)')
    .option(
      '--root <file>',
      'root file of the network, from a source that you trust; or dns:example.com',
    )
    .addOption(
      new Option('--format <format>', 'how to print').choices(['text', 'json']).default('text'),
    )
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
    .addHelpText('after', '\nExit codes: 0 verified, 1 not verified, 2 usage or malformed input.\n')
    .action(async (file: string | undefined, options: Options) => {
      if (options.savePage !== undefined) {
        await writeOutput(options.savePage, await readPage(), context);
        if (file === undefined) return;
      }
      const given = requireInputs(file, options);
      const root = await readRoot(given.root);
      const bytes = await readBundle(given.file);
      const nowMs = Date.now();
      const how = {
        nowMs,
        verifier: nodeVerifier,
        insecureIgnoreWitnesses: options.insecureIgnoreWitnesses === true,
        minNoticeMs: options.minNotice ?? 0,
        requireRule: options.requireRule === true,
        authorities: await readAuthorities(options),
        maxStampDelayMs: options.stampedWithin,
      };
      const found = isReportFile(bytes)
        ? presentReport(verifyReport(bytes, root, how), nowMs)
        : presentBundle(verifyBundle(bytes, root, how), nowMs);
      const network = await networkChecks(bytes, root, found, options);
      print(found, network, options, context);
      context.exitCode = network.every(({ ok }) => ok) ? exitCodeOf(found.report) : EXIT.failed;
    });
}

/** Online checks run only with `--url`, and only for a verified file. */
async function networkChecks(
  bytes: Uint8Array,
  root: RootFile,
  { report, incident }: Presented,
  { url, tokenFile }: Options,
): Promise<readonly NetworkCheck[]> {
  if (url === undefined || !report.passed) return [];
  const token = tokenFile === undefined ? null : await readToken(tokenFile);
  return askNetwork(bytes, root, { url, token }, incident);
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

function requireInputs(
  file: string | undefined,
  { root }: Options,
): { file: string; root: string } {
  if (file === undefined) {
    throw new TrustMonitorError('config.invalid', 'name the bundle to verify', { where: 'bundle' });
  }
  if (root !== undefined) return { file, root };
  throw new TrustMonitorError('config.invalid', 'no trusted root key was given', {
    where: '--root',
    hint: 'name the root file of the network, from a source that you trust',
  });
}

function exitCodeOf({ passed, malformed }: Presented['report']): ExitCode {
  if (passed) return EXIT.ok;
  return malformed ? EXIT.usage : EXIT.failed;
}

/** Verified data goes to stdout and check results to stderr. Unverified data is never printed. */
function print(
  found: Presented,
  network: readonly NetworkCheck[],
  { format, quiet, printStatement }: Options,
  { terminal }: Context,
): void {
  const { statement } = found.report;
  if (format === 'json') {
    const asked = network.length === 0 ? {} : { network };
    const printed = printStatement === true && statement !== null ? { statement } : {};
    terminal.json({ ...found.json, ...printed, ...asked });
    return;
  }
  if (quiet !== true) {
    terminal.say(found.checks(terminal.paintStderr));
    for (const line of checkLines(network, terminal.paintStderr, 18)) terminal.say(line);
  }
  if (statement === null) return;
  if (printStatement === true) terminal.json(statement);
  else if (quiet !== true) terminal.facts(found.facts);
}

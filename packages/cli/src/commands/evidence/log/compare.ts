/** `trustmonitor log compare A B`: detects a split view of the log. */
import { gapInWords, mayExplain, type Beginning, type Comparison } from '@trustmonitor/evidence';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { writeFile } from 'node:fs/promises';
import { localPaths, locatePublicApi } from '@trustmonitor/cli-base/api/locate';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import {
  dataOption,
  jsonOption,
  type JsonOption,
  knownRootOption,
} from '../../../platform/input/options.ts';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import {
  asInput,
  compareSaved,
  fetchConsistency,
  formatBeginning,
  openSaved,
  readKeyRings,
  readNote,
  readProof,
  type SavedCheckpoint,
} from '@trustmonitor/auditor/log/saved';
import { logKeyOf, trustedRing } from '@trustmonitor/auditor/log/trust';
import { pinnedRoot } from '../pinned-root.ts';

interface Options extends JsonOption {
  readonly root?: string;
  readonly proof?: string;
  readonly saveProof?: string;
  readonly keyring?: string;
  readonly url?: string;
  readonly data?: string;
}

type Pair = readonly [SavedCheckpoint, SavedCheckpoint];

export function logCompareCommand(context: Context): Command {
  return new Command('compare')
    .description('compare two saved checkpoints of one log')
    .argument('<a>', 'a checkpoint, as GET /log/checkpoint gave it')
    .argument('<b>', 'another one')
    .option(...knownRootOption)
    .option('--keyring <file>', 'saved key rings of the network, instead of those that it serves')
    .option('--proof <file>', 'consistency proof between the two: one base64 hash a line')
    .option(
      '--save-proof <file>',
      'write the consistency proof there: with both notes it shows a fork',
    )
    .option('--url <url>', 'API to take the key rings and the consistency proof from (TM_URL)')
    .option(...dataOption)
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nExit codes: 0 same or consistent, 1 conflict, 2 usage or malformed input, 6 unproven.\n',
    )
    .action(async (a: string, b: string, options: Options) => {
      const pair: Pair = [openSaved(a, await readNote(a)), openSaved(b, await readNote(b))];
      const client = await clientOf(options, context);
      const { log, gaps } = await logKeyFor(pair[0].origin, client, options, context);
      const proof = await proofFor(pair, client, options);
      const comparison = compareSaved(pair, log, proof);
      if (options.saveProof !== undefined && proof !== null) {
        await writeFile(options.saveProof, formatBeginning(proof));
      }
      print(comparison, pair, options, context);
      for (const gap of EXIT_OF[comparison] === EXIT.ok ? [] : gaps) {
        if (!pair.some((saved) => mayExplain(gap, saved))) continue;
        context.terminal.say(
          `\nThe root has declared missing entries that may explain this: ${gapInWords(gap)}.`,
        );
      }
      context.exitCode = EXIT_OF[comparison];
    });
}

const EXIT_OF: Readonly<Record<Comparison, ExitCode>> = {
  same: EXIT.ok,
  consistent: EXIT.ok,
  conflict: EXIT.failed,
  unproven: EXIT.indeterminate,
};

/** Null if no URL is given and no local stack is running: only files are used then. */
async function clientOf(options: Options, { settings }: Context): Promise<LogClient | null> {
  const location = await locatePublicApi(options, settings);
  return location === null ? null : new LogClient(transportTo(location));
}

async function logKeyFor(
  origin: string,
  client: LogClient | null,
  options: Options,
  { settings }: Context,
) {
  const isServed = options.keyring === undefined && client !== null;
  const path = options.keyring ?? localPaths(options, settings).keyringFile;
  const readRings = () => (isServed ? client.keyRings() : readKeyRings(path));
  const root = await pinnedRoot(options, settings, readRings);
  const rings = await readRings();
  const ring = asInput(isServed ? 'the served key rings' : path, () => trustedRing(rings, root));
  const log = logKeyOf(ring, origin);
  if (log !== null) return { log, gaps: ring.document.gaps ?? [] };
  throw new TrustMonitorError('input.malformed', `the key rings name no log "${origin}"`, {
    hint: 'are the checkpoints and the root file of the same network?',
  });
}

async function proofFor(
  [a, b]: Pair,
  client: LogClient | null,
  { proof }: Options,
): Promise<Beginning | null> {
  if (proof !== undefined) return readProof(proof);
  if (client === null || a.size === b.size) return null;
  return fetchConsistency(client, Math.min(a.size, b.size), Math.max(a.size, b.size));
}

function print(
  comparison: Comparison,
  [a, b]: Pair,
  { json }: Options,
  { terminal }: Context,
): void {
  if (json === true) {
    const named = [a, b].map(({ path, size, root }) => ({
      file: path,
      size,
      root: Buffer.from(root).toString('base64'),
    }));
    terminal.json({ comparison, origin: a.origin, checkpoints: named });
    return;
  }
  const isGood = EXIT_OF[comparison] === EXIT.ok;
  const colour = isGood ? 'green' : comparison === 'conflict' ? 'red' : 'yellow';
  terminal.print(terminal.paint(colour, comparison));
  terminal.say(meaningOf(comparison, a, b));
}

function meaningOf(comparison: Comparison, a: SavedCheckpoint, b: SavedCheckpoint): string {
  const [older, newer] = a.size <= b.size ? [a, b] : [b, a];
  switch (comparison) {
    case 'same':
      return `Both are the tree of ${a.size} leaves, and the log signed both.`;
    case 'consistent':
      return (
        `The ${older.size} leaves of ${older.path} are the first ${older.size} of the ` +
        `${newer.size} of ${newer.path}: nothing was removed or changed in between.`
      );
    case 'conflict':
      return `The log signed two different trees${a.size === b.size ? ` of ${a.size} leaves` : ''}: it showed different people
different histories, or it rewrote its own. No fault of a network or a disk makes
two valid signatures, so this proves misbehaviour (or a stolen log key) to anybody,
without any server, for as long as the key ring is known.

Keep, unchanged:  ${a.path}
                  ${b.path}${a.size === b.size ? '' : '\n                  the consistency proof (--save-proof FILE): the trees are of different sizes'}
                  the root file, and the key rings (/.well-known/trustmonitor/keyring.json)
Then show them to the operators of the witnesses and of other copies of the log, and
believe no evidence from this log that is newer than the last checkpoint you trust.`;
    case 'unproven':
      return `The log signed both, but nothing shows that the tree of ${older.size} leaves is the
beginning of that of ${newer.size}. That proves nothing for or against the log:
ask the log for a consistency proof (--url), or give one with --proof. A log that
cannot give one, or gives a wrong one, has something to explain. Keep both files.`;
  }
}

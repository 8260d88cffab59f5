/** `trustmonitor import TOOL FILE...` */
import {
  importBetterStack,
  importBlackbox,
  importCheckly,
  importGatus,
  importHar,
  importHttpFile,
  importKuma,
  importOpenApi,
  importPostman,
  importUptimeRobot,
  type Imported,
  type SourceText,
} from '@trustmonitor/import';
import { decodeText, TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Context } from '../context.ts';
import { EXIT } from '../exit.ts';
import { fileOf } from '../import/file-of.ts';
import { readKuma } from '../import/kuma-source.ts';
import { readTexts } from '../import/read-texts.ts';
import { jsonOption, ownerName, type JsonOption } from '../input/options.ts';
import { printSecretNames } from '../monitors-file/secret-names.ts';
import { yamlOf } from '../monitors-file/write.ts';
import { printable } from '../output/printable.ts';
import { plural } from '../output/words.ts';
import { writeOutput } from '../output/write-output.ts';

const HELP = `
Examples:
  trustmonitor import gatus config.yaml > trustmonitor.yaml
  trustmonitor import uptime-kuma data/kuma.db --pages pages/ -o trustmonitor.yaml
  trustmonitor import postman shop.postman_collection.json prod.postman_environment.json
  trustmonitor import blackbox blackbox.yml prometheus.yml --owner acme/shop > trustmonitor.yaml

What could not be translated is listed on stderr: where it is, why, and what to do instead. Look
at the file, then: trustmonitor validate trustmonitor.yaml && trustmonitor plan trustmonitor.yaml
`;

interface ImportOptions extends JsonOption {
  readonly owner?: string;
  readonly output?: string;
  readonly pages?: string;
}

interface Tool {
  readonly name: string;
  readonly reads: string;
  readonly isOneFile?: boolean;
  /** Whether `${NAME}` is literal text rather than a variable. */
  readonly isLiteral: boolean;
  readonly read: (files: readonly SourceFile[], context: Context) => Promise<Imported> | Imported;
}

interface SourceFile {
  readonly file: string;
  readonly bytes: Uint8Array;
}

const fromTexts =
  (read: (files: readonly SourceText[]) => Imported): Tool['read'] =>
  (files) =>
    readTexts(
      files.map(({ file, bytes }) => ({ file, text: decodeText(bytes, file) })),
      read,
    );

/** To add a tool, write its importer in packages/import and list it here. */
const TOOLS: readonly Tool[] = [
  {
    name: 'gatus',
    reads: 'the configuration of Gatus: a file, or all files of its folder',
    isLiteral: false,
    read: fromTexts(importGatus),
  },
  {
    name: 'uptime-kuma',
    reads: 'kuma.db of Uptime Kuma, or a JSON backup',
    isOneFile: true,
    isLiteral: true,
    read: async ([source], { settings }) => {
      const { file, bytes } = source ?? { file: '', bytes: new Uint8Array() };
      return importKuma(await readKuma(file, bytes, settings.environment), Date.now());
    },
  },
  {
    name: 'blackbox',
    reads: 'the configurations of blackbox_exporter and Prometheus, and files with targets',
    isLiteral: true,
    read: fromTexts(importBlackbox),
  },
  {
    name: 'checkly',
    reads: 'checks of Checkly: the answer of GET /v1/checks, page by page',
    isLiteral: true,
    read: fromTexts(importCheckly),
  },
  {
    name: 'better-stack',
    reads: 'monitors and heartbeats of Better Stack: the answers of its API',
    isLiteral: true,
    read: fromTexts(importBetterStack),
  },
  {
    name: 'uptime-robot',
    reads: 'monitors of UptimeRobot: the answer of GET /v3/monitors or getMonitors',
    isLiteral: true,
    read: fromTexts(importUptimeRobot),
  },
  {
    name: 'postman',
    reads: 'a collection of Postman as journeys, with exported environments',
    isLiteral: false,
    read: fromTexts(importPostman),
  },
  {
    name: 'har',
    reads: 'a browser recording (HAR) as a journey',
    isLiteral: false,
    read: fromTexts(importHar),
  },
  {
    name: 'http',
    reads: 'the requests of .http files as journeys, with http-client.env.json',
    isLiteral: false,
    read: fromTexts(importHttpFile),
  },
  {
    name: 'openapi',
    reads: 'a description of an API (OpenAPI, Swagger) as journeys to fill in',
    isLiteral: false,
    read: fromTexts(importOpenApi),
  },
];

export function command(context: Context): Command {
  const command = new Command('import').addHelpText('after', HELP);
  for (const tool of TOOLS) command.addCommand(toolCommand(tool, context));
  return command;
}

function toolCommand(tool: Tool, context: Context): Command {
  return new Command(tool.name)
    .description(`import ${tool.reads}`)
    .argument(tool.isOneFile === true ? '<file>' : '<file...>', tool.reads)
    .option('--owner <name>', 'owner of the monitors', ownerName)
    .option('-o, --output <file>', 'write to a file')
    .option('--pages <folder>', 'write status pages to files there')
    .option(...jsonOption)
    .addHelpText('after', HELP)
    .action(async (given: string | string[], options: ImportOptions) => {
      const files = await Promise.all(
        [given].flat().map(async (file) => ({ file, bytes: await readInput(file) })),
      );
      await write(await tool.read(files, context), tool.isLiteral, options, context);
    });
}

/** Throws `not_found` or `input.malformed`. */
async function readInput(file: string): Promise<Uint8Array> {
  return readFile(file).catch((cause: unknown) => {
    const isGone = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    throw isGone
      ? new TrustMonitorError('not_found', `there is no file ${file}`, { where: file, cause })
      : new TrustMonitorError('input.malformed', `${file} cannot be read`, {
          where: file,
          hint: 'check that it is a file and that this user may read it',
          cause,
        });
  });
}

async function write(
  imported: Imported,
  isLiteral: boolean,
  options: ImportOptions,
  context: Context,
): Promise<void> {
  const { terminal } = context;
  const { monitors, statusPages } = imported;
  const { document, secrets } = fileOf(imported, options.owner ?? null, isLiteral);
  const notes = [...imported.notes, ...(await writePages(imported, options.pages))];
  for (const { where, what } of notes) terminal.say(printable(`${where}: ${what}`));
  if (monitors.length === 0) {
    terminal.say(`${terminal.paintStderr('red', 'error:')} there was nothing to import`);
    context.exitCode = EXIT.failed;
    return;
  }
  const data = { document, notes, secrets, statusPages };
  const text = options.json === true ? JSON.stringify(data, null, 2) : yamlOf(document);
  await writeOutput(options.output, Buffer.from(`${text.trimEnd()}\n`), context);
  const left = notes.length === 0 ? '' : `; ${plural(notes.length, 'note')} above`;
  terminal.say(`Imported ${plural(monitors.length, 'monitor')}${left}.`);
  printSecretNames('Secrets are not copied. Set these', secrets, terminal);
}

/** Each page gets a separate file for `trustmonitor status-pages write FILE`. */
async function writePages(
  { statusPages }: Imported,
  folder: string | undefined,
): Promise<Imported['notes']> {
  if (statusPages.length === 0) return [];
  const where = 'status pages';
  if (folder === undefined) {
    return [
      { where, what: `${plural(statusPages.length, 'page')}: write them with --pages FOLDER` },
    ];
  }
  await mkdir(folder, { recursive: true });
  const files = statusPages.map((page) => ({ file: join(folder, `${page.id}.yaml`), page }));
  await Promise.all(files.map(({ file, page }) => writeFile(file, yamlOf({ ...page }))));
  return files.map(({ file, page }) => ({
    where: `status page ${page.id}`,
    what: `publish it with: trustmonitor status-pages write ${file}`,
  }));
}

/** `trustmonitor import TOOL FILE...` */
import { summaryOf, type Imported, type Note } from '@trustmonitor/import';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { mkdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { fileOf } from './file-of.ts';
import { fetchPages } from './fetch-pages.ts';
import { kumaHistoryCommand } from './kuma-history.ts';
import { TOOLS, type Tool } from './tools.ts';
import { describeUnnotified } from './unnotified.ts';
import { jsonOption, ownerName, type JsonOption } from '../../../platform/input/options.ts';
import { printSecretNames } from '../../../platform/monitors-file/secret-names.ts';
import { yamlOf } from '../../../platform/monitors-file/write.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { plural } from '@trustmonitor/cli-base/output/words';
import { writeOutput } from '../../../platform/output/write-output.ts';

const HELP = `
Examples:
  trustmonitor import list sites.xlsx > trustmonitor.yaml
  trustmonitor import gatus config.yaml > trustmonitor.yaml
  trustmonitor import uptime-kuma data/kuma.db --pages pages/ -o trustmonitor.yaml
  trustmonitor import uptime-kuma-history data/kuma.db    (after apply)
  UPTIMEROBOT_API_KEY=... trustmonitor import uptime-robot > trustmonitor.yaml
  trustmonitor import postman shop.postman_collection.json prod.postman_environment.json
  trustmonitor import blackbox blackbox.yml prometheus.yml --owner acme/shop > trustmonitor.yaml

What could not be translated is listed on stderr: where it is, why, and what to do instead. Look
at the file, then: trustmonitor validate trustmonitor.yaml && trustmonitor plan trustmonitor.yaml
`;

interface ImportOptions extends JsonOption {
  readonly owner?: string;
  readonly output?: string;
  readonly pages?: string;
  readonly strict?: boolean;
  readonly apiUrl?: string;
}

export function command(context: Context): Command {
  const command = new Command('import').addHelpText('after', HELP);
  for (const tool of TOOLS) command.addCommand(toolCommand(tool, context));
  return command.addCommand(kumaHistoryCommand(context));
}

function toolCommand(tool: Tool, context: Context): Command {
  const { api } = tool;
  const files = tool.isOneFile === true ? '<file>' : api === undefined ? '<file...>' : '[file...]';
  const variables = Object.keys(api?.service.credentials ?? {}).join(' and ');
  const command = new Command(tool.name)
    .description(`import ${tool.reads}`)
    .argument(
      files,
      api === undefined ? tool.reads : `saved pages; without any, set ${variables} to fetch them`,
    )
    .option('--owner <name>', 'owner of the monitors', ownerName)
    .option('-o, --output <file>', 'write to a file')
    .option('--pages <folder>', 'write status pages to files there')
    .option('--strict', 'exit with 1 if anything was left out or could work differently')
    .option(...jsonOption)
    .addHelpText('after', HELP);
  if (api !== undefined)
    command.option('--api-url <url>', 'address of its API', api.service.apiUrl);
  return command.action(async (given: string | string[], options: ImportOptions) => {
    const names = [given].flat();
    await refuseOverwriting(names, options.output);
    const imported =
      api !== undefined && names.length === 0
        ? api.read(await fetchPages(api.service, options.apiUrl, context.settings.environment))
        : await tool.read(names, context);
    await write(imported, tool.isLiteral, options, context);
  });
}

/** Throws `config.invalid` if the output is one of the sources, by any path. */
async function refuseOverwriting(
  sources: readonly string[],
  output: string | undefined,
): Promise<void> {
  if (output === undefined) return;
  const [written, ...read] = await Promise.all(
    [output, ...sources].map((file) =>
      stat(file, { bigint: true }).then(
        (found) => (found.isFile() ? `${found.dev}:${found.ino}` : null),
        () => null,
      ),
    ),
  );
  if (typeof written !== 'string' || !read.includes(written)) return;
  throw new TrustMonitorError('config.invalid', `${output} is an input, and would be overwritten`, {
    where: '--output',
    hint: 'name another file, such as trustmonitor.yaml',
  });
}

/** The same note for more places than this is printed once. */
const MAX_REPEATS = 5;

function linesOf(notes: readonly Note[]): string[] {
  const places = new Map<string, string[]>();
  for (const { where, what } of notes) {
    if (places.get(what)?.push(where) === undefined) places.set(what, [where]);
  }
  return notes.flatMap(({ where, what, lost }) => {
    const all = places.get(what) ?? [];
    if (all.length <= MAX_REPEATS || lost === 'monitor') return [`${where}: ${what}`];
    return where === all[0] ? [`${where} and ${all.length - 1} more (see --json): ${what}`] : [];
  });
}

async function write(
  imported: Imported,
  isLiteral: boolean,
  options: ImportOptions,
  context: Context,
): Promise<void> {
  const { terminal } = context;
  const { monitors, rotations, statusPages } = imported;
  const { document, secrets } = fileOf(imported, options.owner ?? null, isLiteral);
  const notes = [...imported.notes, ...(await writePages(imported, options.pages))];
  for (const line of linesOf(notes)) terminal.say(printable(line));
  if (monitors.length + rotations.length === 0) {
    terminal.say(`${terminal.paintStderr('red', 'error:')} there was nothing to import`);
    context.exitCode = EXIT.failed;
    return;
  }
  const summary = [...describeUnnotified(imported), ...summaryOf(imported)];
  const data = { document, summary, notes, secrets, statusPages };
  const text = options.json === true ? JSON.stringify(data, null, 2) : yamlOf(document);
  await writeOutput(options.output, Buffer.from(`${text.trimEnd()}\n`), context);
  const left = notes.length === 0 ? '' : `; ${plural(notes.length, 'note')} above`;
  for (const line of summary) terminal.say(terminal.paintStderr('yellow', printable(line)));
  if (options.strict === true && notes.some(({ lost }) => lost !== undefined)) {
    context.exitCode = EXIT.failed;
  }
  const onCall = rotations.length === 0 ? '' : ` and ${plural(rotations.length, 'rotation')}`;
  terminal.say(`Imported ${plural(monitors.length, 'monitor')}${onCall}${left}.`);
  printSecretNames('Secrets are not copied. Set these', secrets, terminal);
}

/** Each page gets a separate file for `trustmonitor status-pages add --file FILE`. */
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
    what: `publish it with: trustmonitor status-pages add --file ${file}`,
  }));
}

/** `trustmonitor status-pages [list|write|export]` */
import { route } from '@trustmonitor/client';
import { StatusPage, StatusPageFiles, TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '../../platform/output/table.ts';
import { readStatusPage } from './read.ts';
import { writeFiles } from './write-files.ts';

const WRITE_HELP = `
A page is YAML or JSON:
  id: shop
  title: The shop
  groups:
    - name: Shop
      select: { labels: { public: 'yes' } }`;

export function command(context: Context): Command {
  return new Command('status-pages')
    .addCommand(listCommand(context), { isDefault: true })
    .addCommand(writeCommand(context))
    .addCommand(exportPageCommand(context));
}

function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list status pages')
    .action(async (options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const pages = await api.list('/v1/status-pages', StatusPage);
      if (options.json === true) terminal.json(pages);
      else if (pages.length > 0) terminal.table(pages, COLUMNS);
      else
        terminal.say(
          `No pages yet. Write one, then: ${settings.commandName} status-pages write FILE`,
        );
    });
}

const COLUMNS: Column<StatusPage>[] = [
  { title: 'PAGE', cell: ({ id }) => id },
  { title: 'TITLE', cell: ({ title }) => title },
  { title: 'GROUPS', cell: ({ groups }) => groups.map(({ name }) => name).join(', ') },
  { title: 'EVIDENCE', cell: ({ evidence }) => (evidence === true ? 'public' : 'not shown') },
  { title: 'VISIBLE', cell: ({ draft, access = 'public' }) => (draft === true ? 'draft' : access) },
];

function writeCommand(context: Context): Command {
  return withApiData(new Command('write'))
    .description('create or replace a page')
    .argument('<file>', 'the page as YAML or JSON')
    .addHelpText('after', WRITE_HELP)
    .action(async (file: string, options: ApiDataOptions) => {
      const page = await readStatusPage(file);
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const written = await api.put(
        route('/v1/status-pages/{id}', { id: page.id }),
        StatusPage,
        page,
      );
      if (options.json === true) terminal.json(written);
      else terminal.print(`${written.id} is at /status/${written.id}/ of the coordinator.`);
    });
}

interface ExportOptions extends ApiDataOptions {
  readonly out: string;
  readonly base: string;
}

function exportPageCommand(context: Context): Command {
  return withApiData(new Command('export'))
    .description('export a status page as static files')
    .argument('<id>', 'the page')
    .requiredOption('--out <folder>', 'output folder; created if missing')
    .requiredOption('--base <url>', 'the address that the files will be served at', baseUrl)
    .action(async (id: string, options: ExportOptions) => {
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const at = route('/v1/status-pages/{id}/files', { id, base: options.base });
      const { files } = await api.get(at, StatusPageFiles);
      const deleted = await writeFiles(options.out, files);
      const paths = files.map(({ path }) => path);
      const also = deleted.length === 0 ? '' : ` Deleted ${deleted.length} of an earlier export.`;
      if (options.json === true) terminal.json({ out: options.out, files: paths, deleted });
      else terminal.print(`Wrote ${files.length} files to ${options.out}.${also}`);
    });
}

/** Adds a trailing slash. Throws `config.invalid`. */
function baseUrl(text: string): string {
  if (URL.canParse(text) && /^https?:\/\/[^?#]+$/.test(text)) return text.replace(/\/*$/, '/');
  throw new TrustMonitorError('config.invalid', `${text} is not a valid base URL`, {
    where: '--base',
    hint: 'As in https://status.example/',
  });
}

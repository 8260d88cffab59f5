/** `trustmonitor status-pages`, with `add-subscribers`, `withdraw` and `export` */
import { route } from '@trustmonitor/client';
import {
  type StatusPage,
  StatusPageFiles,
  TrustMonitorError,
  FormerMonitorList,
  PageComponentList,
  STATUS_PAGE_KIND,
  pagePath,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import type { SubscriberOptions } from './add-subscribers.ts';
import { writeFiles } from './write-files.ts';
import { plural } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, View } from '../../platform/verbs/view.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { connectToChange } from '../../platform/ask-first.ts';

export function command(context: Context): Command {
  const view: View<StatusPage> = {
    kind: STATUS_PAGE_KIND,
    summaries: { show: "show a page's rows, and the former monitors whose past it keeps" },
    examples: {
      add: [
        'acme title=Acme groups.0.name=Shop groups.0.select.monitors=shop',
        "all title=Acme groups.0.name=Services 'groups.0.select.monitors=*'",
      ],
      edit: ['acme title="Acme status"', 'acme groups.0.select.monitors=shop,backup'],
    },
    columns: COLUMNS,
    printOne: printRows,
    printAdded,
  };
  return resourceCommand(view, context)
    .addCommand(addSubscribersCommand(context))
    .addCommand(withdrawCommand(context))
    .addCommand(exportPageCommand(context));
}

const COLUMNS: Column<StatusPage>[] = [
  { title: 'PAGE', cell: ({ id }) => id },
  { title: 'TITLE', cell: ({ title }) => title },
  { title: 'GROUPS', cell: ({ groups }) => groups.map(({ name }) => name).join(', ') },
  { title: 'EVIDENCE', cell: ({ evidence }) => (evidence === true ? 'public' : 'not shown') },
  { title: 'VISIBLE', cell: ({ draft, access = 'public' }) => (draft === true ? 'draft' : access) },
];

function printAddress(page: StatusPage, { options, terminal }: Call): void {
  if (options.json === true) terminal.json(page);
  else terminal.print(`${page.id} is at ${pagePath(page)} of the coordinator.`);
}

async function printAdded(page: StatusPage, call: Call): Promise<void> {
  printAddress(page, call);
  const path = route('/v1/status-pages/{id}/components', { id: page.id });
  const shown = await call.api.get(path, PageComponentList).catch(() => null);
  for (const { name } of page.groups) {
    if (shown?.components.every(({ group }) => group !== name))
      call.terminal.say(
        printable(`Warning: the group ${name} matches no monitor. Check its select.`),
      );
  }
}

async function printRows(page: StatusPage, { api, options, terminal }: Call): Promise<void> {
  const { id } = page;
  const { components } = await api.get(
    route('/v1/status-pages/{id}/components', { id }),
    PageComponentList,
  );
  const { monitors } = await api.get(
    route('/v1/status-pages/{id}/former-monitors', { id }),
    FormerMonitorList,
  );
  if (options.json === true) {
    terminal.json({ components, formerMonitors: monitors });
    return;
  }
  const rows = [
    ...components.map((one) => ({ ...one, shown: `in ${one.group}` })),
    ...monitors.map((one) => ({
      ...one,
      shown: `only its past, with ${plural(one.incidents, 'incident')}`,
    })),
  ];
  terminal.table(rows, [
    { title: 'ID', cell: (row) => row.id },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'SHOWN', cell: ({ shown }) => shown },
  ]);
  terminal.say(`It is at ${pagePath(page)}. For its title, access and other fields, add --fields.`);
}

function addSubscribersCommand(context: Context): Command {
  return withApiData(new Command('add-subscribers'))
    .description("add the email addresses in a table to a page's subscribers")
    .argument('<status-page>', 'its id or title')
    .argument(
      '<file>',
      "CSV, xlsx or an address in each line, such as Statuspage's export; - for stdin",
    )
    .option('--confirmed', 'they have agreed elsewhere: send no mail to confirm')
    .option('--all-components', 'notify them of everything, whatever components the table names')
    .option('--consent-column <heading>', 'add only rows with a yes in this column', collect)
    .option('--opt-out-column <heading>', 'leave out rows with a yes in this column', collect)
    .option('--ignore-column <heading>', 'this column says nothing about consent', collect)
    .option('--dry-run', 'say what it would do, and change nothing')
    .action(async (id: string, file: string, options: SubscriberOptions) =>
      (await import('./add-subscribers.ts')).addSubscribers(id, file, options, context),
    );
}

function withdrawCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('withdraw'))
    .description("take a former monitor's incidents and maintenance off a page")
    .argument('<status-page>', 'its id or title')
    .argument('<monitor>', 'id or name of a monitor that has left it')
    .action(async (id: string, monitor: string, options: ApiDataOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      await api.delete(route('/v1/status-pages/{id}/former-monitors/{monitor}', { id, monitor }));
      terminal.say(`Withdrew ${monitor} from ${id}. Links to its incidents there stop working.`);
    });
}

interface ExportOptions extends ApiDataOptions {
  readonly out: string;
  readonly base: string;
}

function exportPageCommand(context: Context): Command {
  return withApiData(new Command('export'))
    .description('export a status page as static files')
    .argument('<status-page>', 'its id or title')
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

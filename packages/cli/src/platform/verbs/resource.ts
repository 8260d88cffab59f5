/** Declares the verbs of a resource from its description, as the coordinator declares its routes. */
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Query } from '@trustmonitor/cli-base/api/transport';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { describeFields } from './field-help.ts';
import { withVerbs, type Verbs } from './noun.ts';
import {
  nounOf,
  pathOf,
  takesId,
  writtenOf,
  type VerbOptions,
  type View,
  type Fields,
} from './view.ts';

/** Most runs only read, and need no YAML. */
const loadWrites = () => import('./write.ts');

const DRY_RUN = ['--dry-run', 'say what it would do, and change nothing'] as const;

export function resourceCommand<Shown, Flags>(
  typed: View<Shown, Flags>,
  context: Context,
  own: Partial<Verbs> = {},
): Command {
  const view = typed as View;
  const [{ kind }, noun] = [view, nounOf(view.kind)];
  const onlyOne = `there is always one ${kind.singular}: run \`trustmonitor ${noun} show\` or \`trustmonitor ${noun} edit\``;
  return withVerbs(new Command(noun), {
    list: kind.isSingle ? onlyOne : listCommand(view, context),
    show: showCommand(view, context),
    add: takesId(kind) ? addCommand(view, context) : onlyOne,
    edit: editCommand(view, context),
    delete: takesId(kind) ? deleteCommand(view, context) : onlyOne,
    ...own,
  });
}

function oneOf({ kind }: View): string {
  if (!takesId(kind)) return `the ${kind.singular}`;
  return `${/^(?:[aeiou]|SL)/.test(kind.singular) ? 'an' : 'a'} ${kind.singular}`;
}

function commandOfOne(verb: string, { kind }: View): Command {
  const command = new Command(verb);
  if (!takesId(kind)) return command;
  return kind.isSingle
    ? command.argument('<monitor>', 'id or name of the monitor')
    : command.argument(`<${nounOf(kind).replace(/s$/, '')}>`, 'its id or name');
}

function listCommand(view: View, context: Context): Command {
  const [{ kind, columns = [], filters = [] }, { terminal, settings }] = [view, context];
  const list = new Command('list').description(view.summaries?.list ?? `list ${kind.plural}`);
  for (const filter of filters) list.option(...filter);
  const names = list.options.map((option) => option.attributeName());
  return withApiData(view.narrowing?.withFlags(list) ?? list).action(async (own: Query) => {
    // The noun may have options of the same names, and consumes them.
    const options = list.optsWithGlobals<ApiDataOptions>();
    const api = await connectApi(options, settings);
    const query = Object.fromEntries(names.map((name) => [name, own[name]]));
    const stored = await api.section(kind, query);
    const all = view.narrowing?.narrow(stored, list) ?? stored;
    if (options.json === true) terminal.json(all);
    else if (all.length === 0 && stored.length > 0) terminal.say(`No ${kind.singular} matches.`);
    else if (all.length === 0) {
      if (view.none === null) terminal.table(all, columns);
      else terminal.say(view.none ?? `No ${kind.plural} yet.`);
      terminal.say(
        `Add one: ${settings.commandName} ${nounOf(kind)} add ${view.examples.add?.[0] ?? ''}`,
      );
    } else if (view.printList) view.printList(all, context);
    else terminal.table(all, columns);
  });
}

function showCommand(view: View, context: Context): Command {
  const [{ kind }, { terminal }] = [view, context];
  const show = commandOfOne('show', view)
    .description(view.summaries?.show ?? `show ${oneOf(view)}`)
    .option('--fields', 'print its fields, as `add` and `edit` take them');
  return withApiData(show).action(async () => {
    const options = show.optsWithGlobals<ApiDataOptions & { readonly fields?: true }>();
    const [id = ''] = show.args;
    if (options.fields) view.requireChangeable?.(id);
    const api = await connectApi(options, context.settings);
    const shown = await api.described(
      { method: 'GET', path: pathOf(kind, id) },
      view.answers?.read ?? kind.shown,
    );
    if (options.fields)
      await printFields(escapeVariables(writtenOf(kind, shown)), options, context);
    else if (view.printOne) await view.printOne(shown, { ...context, api, options, id });
    else if (options.json === true) terminal.json(shown);
    else await printFields(writtenOf(kind, shown), options, context);
  });
}

/** As in a monitors file, so that `--file` reads them back as text. */
const escapeVariables = (fields: Fields): Fields =>
  JSON.parse(JSON.stringify(fields).replaceAll(/\$(?=\{)/g, () => '$$')) as Fields;

async function printFields(
  fields: Fields,
  { json }: ApiDataOptions,
  { terminal }: Context,
): Promise<void> {
  if (json === true) {
    terminal.json(fields);
    return;
  }
  const { yamlOf } = await import('../monitors-file/write.ts');
  for (const line of yamlOf(fields).trimEnd().split('\n'))
    terminal.print(line.split('\t').map(printable).join('\t'));
}

function addCommand(view: View, context: Context): Command {
  const { kind, subject = { name: 'id', help: 'its id: lower-case letters, digits and dashes' } } =
    view;
  const add = kind.isSingle
    ? commandOfOne('add', view)
    : new Command('add').argument(`[${subject.name}]`, subject.help);
  return withFields(add, 'add', view)
    .description(view.summaries?.add ?? `add ${oneOf(view)}`)
    .action(async () => (await loadWrites()).add(view, readLine(add), context));
}

function editCommand(view: View, context: Context): Command {
  const edit = commandOfOne('edit', view);
  return withFields(edit, 'edit', view)
    .description(`change the named fields of ${oneOf(view)}`)
    .action(async () => (await loadWrites()).edit(view, readLine(edit), context));
}

function deleteCommand(view: View, context: Context): Command {
  const remove = commandOfOne('delete', view).option(...DRY_RUN);
  return withApiData(remove)
    .description(view.summaries?.delete ?? `delete ${oneOf(view)}`)
    .action(async () => (await loadWrites()).remove(view, readLine(remove), context));
}

const readLine = (command: Command) => ({
  words: command.args,
  options: command.optsWithGlobals<VerbOptions>(),
});

function withFields(command: Command, verb: 'add' | 'edit', view: View): Command {
  const examples = (view.examples[verb] ?? []).map(
    (rest) => `  trustmonitor ${nounOf(view.kind)} ${verb} ${rest}`,
  );
  const note = verb === 'add' && view.note !== undefined ? `\n${view.note}\n` : '';
  (view.withFlags?.(command) ?? command)
    .argument('[field=value...]', 'see the fields below')
    .option('-f, --file <path>', 'read fields from YAML or JSON; - is stdin')
    .option(...DRY_RUN);
  return withApiData(command)
    .showHelpAfterError(
      `Write a field as FIELD=VALUE; --help lists them. For example:\n${examples.join('\n')}`,
    )
    .addHelpText(
      'after',
      () =>
        `\n${describeFields(view.kind.input, verb)}\n${note}\nExamples:\n${examples.join('\n')}`,
    );
}

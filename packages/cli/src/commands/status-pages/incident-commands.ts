/** `trustmonitor incidents [declare|declared|edit|retract|update|correct|withdraw|postmortem]` */
import { route } from '@trustmonitor/client';
import {
  DeclaredIncident,
  Impact,
  PostmortemDraft,
  StatusUpdate,
  StatusUpdateList,
  TrustMonitorError,
  UpdatePhase,
  type DeclaredIncidentChanges,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import { type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { timeOf } from '../../platform/input/times.ts';
import { instant } from '@trustmonitor/cli-base/output/words';
import {
  INCIDENT_ARGUMENT,
  isUuid,
  noIncident,
  resolveIncident,
} from '../../platform/input/incident-id.ts';
import type { Verbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface Options extends ApiDataOptions {
  readonly page: string;
  readonly title?: string;
  readonly impact?: Impact;
  readonly component?: string[];
  readonly incident?: string[];
  readonly phase?: UpdatePhase;
  readonly text?: string;
  readonly began?: string;
  readonly ended?: string;
  readonly file?: string;
  readonly redact?: boolean;
  readonly internal?: boolean;
  readonly open?: boolean;
  readonly limit: number;
}

type Run = (api: ApiClient, options: Options, args: readonly string[]) => Promise<void>;

/** Only declared incidents can be added, edited and deleted. */
export const declaringVerbs = (context: Context): Pick<Verbs, 'add' | 'edit' | 'delete'> => ({
  add: declare(context),
  edit: edit(context),
  delete: retract(context),
});

export const publicCommands = (context: Context): Command[] =>
  [declared, update, correct, withdraw, postmortem].map((make) => make(context));

function subcommand(name: string, context: Context, run: Run): Command {
  const command = withApiData(new Command(name));
  return command.action(async () => {
    // The parent has options of the same names, and consumes them.
    const options = command.optsWithGlobals<Options>();
    await run(await connectToChange(options, context), options, command.args);
  });
}

const collect = (value: string, before: string[] = []): string[] => [...before, value];
const phaseOption = () => new Option('--phase <phase>', 'the phase').choices(UpdatePhase.enum);

const withFields = (command: Command): Command =>
  command
    .addOption(
      new Option('--impact <impact>', '`none` makes it an announcement').choices(Impact.enum),
    )
    .option('--component <name>', 'an affected component, by id or name; repeatable', collect)
    .option('--incident <id>', 'a measured incident that it stands for; repeatable', collect);

async function fieldsOf(api: ApiClient, options: Options): Promise<DeclaredIncidentChanges> {
  const { title, impact, component: components, incident } = options;
  const incidents = incident && (await Promise.all(incident.map((id) => resolveIncident(api, id))));
  return {
    ...(title !== undefined && { title }),
    ...(impact && { impact }),
    ...(components && { components }),
    ...(incidents && { incidents }),
  };
}

const DECLARE_HELP = `
It is marked as declared, and never counts towards uptime. The impact is
"degraded" and the phase "investigating" unless you choose others.

Example:
  $ trustmonitor incidents add "Refunds are late" --page shop --component Refunds`;

function declare(context: Context): Command {
  const command = subcommand('add', context, async (api, options, [title = '']) => {
    const { page, text, phase, began, ended } = options;
    const times = {
      ...(began !== undefined && { openedAt: timeOf(began, '--began') }),
      ...(ended !== undefined && { resolvedAt: timeOf(ended, '--ended') }),
    };
    const body = { ...(await fieldsOf(api, options)), ...times, page, title, text, phase };
    printDeclared(
      await api.post('/v1/declared-incidents', DeclaredIncident, body),
      options,
      context,
    );
  });
  return withFields(command)
    .description('declare an incident or an announcement on a status page')
    .argument('<title>', 'what customers read')
    .requiredOption('--page <status-page>', 'the status page')
    .option('--text <markdown>', 'the first update')
    .option('--began <time>', 'when it began, such as 2026-01-31T12:00Z; now by default')
    .option('--ended <time>', 'when it ended, if it is over; notifies no subscribers')
    .addOption(phaseOption())
    .addHelpText('after', DECLARE_HELP);
}

function declared(context: Context): Command {
  const { terminal } = context;
  return subcommand('declared', context, async (api, options, [given]) => {
    if (given !== undefined) {
      const at = route('/v1/declared-incidents/{id}', { id: await declaredId(api, given) });
      printDeclared(await api.get(at, DeclaredIncident), options, context);
      return;
    }
    const query = {
      limit: options.limit,
      state: options.open === true ? 'open' : undefined,
    } as const;
    const all = await api.list('/v1/declared-incidents', DeclaredIncident, query);
    if (options.json === true) terminal.json(all);
    else if (all.length === 0) terminal.say('No declared incidents.');
    else
      terminal.table(all, [
        { title: 'INCIDENT', cell: ({ id }) => id },
        { title: 'PAGE', cell: ({ page }) => page },
        { title: 'PHASE', cell: ({ phase, state }) => phase ?? state },
        { title: 'IMPACT', cell: ({ impact }) => impact },
        { title: 'OPENED', cell: ({ openedAt }) => instant(openedAt) },
        { title: 'TITLE', cell: ({ title }) => title },
      ]);
  })
    .description('list declared incidents, or show one')
    .argument('[id]', 'id of a declared incident, or "latest"');
}

function edit(context: Context): Command {
  const command = subcommand('edit', context, async (api, options, [given = '']) => {
    const changes = { ...(await fieldsOf(api, options)), ...(options.redact && { redact: true }) };
    if (Object.keys(changes).length === 0) {
      throw missing(
        'nothing to change',
        'give --title, --impact, --component, --incident or --redact',
      );
    }
    const at = route('/v1/declared-incidents/{id}', { id: await declaredId(api, given) });
    printDeclared(await api.patch(at, DeclaredIncident, changes), options, context);
  });
  return withFields(command)
    .description('change a declared incident; a given list replaces the stored one')
    .argument('<id>', 'id of a declared incident, or "latest"')
    .option('--title <text>', 'the corrected title')
    .option('--redact', 'erase the earlier titles from the page');
}

function retract(context: Context): Command {
  return subcommand('delete', context, async (api, _options, [given = '']) => {
    const id = await declaredId(api, given);
    await api.delete(route('/v1/declared-incidents/{id}', { id }));
    context.terminal.say(`Deleted ${id}. Messages that were sent cannot be recalled.`);
  })
    .description('delete an incident that was declared by mistake')
    .argument('<id>', 'id of a declared incident, or "latest"');
}

function update(context: Context): Command {
  return subcommand('update', context, async (api, options, [given = '', written]) => {
    const text = await textOf(written, options);
    if (text === undefined)
      throw missing('the update has no text', 'give it after the id, or with --file');
    const body = { incident: await eitherId(api, given), text, phase: options.phase };
    const posted = await api.post('/v1/status-updates', StatusUpdate, body);
    if (options.json === true) context.terminal.json(posted);
    else context.terminal.print(`Posted update ${posted.id} on incident ${posted.incident}.`);
  })
    .description('post a status update on a measured or declared incident')
    .argument('<id>', INCIDENT_ARGUMENT)
    .argument('[text]', 'Markdown')
    .option('--file <path>', 'read the text from a file')
    .addOption(phaseOption());
}

function correct(context: Context): Command {
  return subcommand('correct', context, async (api, options, [given = '', written]) => {
    const { phase, redact } = options;
    const text = await textOf(written, options);
    if ((text ?? phase ?? redact) === undefined) {
      throw missing(
        'nothing to correct',
        'give the text after the id, or --file, --phase or --redact',
      );
    }
    const at = route('/v1/status-updates/{id}', { id: await updateId(api, given) });
    const corrected = await api.patch(at, StatusUpdate, { text, phase, redact });
    if (options.json === true) context.terminal.json(corrected);
    else context.terminal.print(`Corrected update ${corrected.id}.`);
  })
    .description('correct a status update; status pages show the edit')
    .argument('<update>', 'id of the update, or "latest" for the last one of the latest incident')
    .argument('[text]', 'Markdown')
    .option('--file <path>', 'read the text from a file')
    .option('--redact', 'erase the earlier wordings')
    .addOption(phaseOption());
}

function withdraw(context: Context): Command {
  return subcommand('withdraw', context, async (api, _options, [given = '']) => {
    const id = await updateId(api, given);
    await api.delete(route('/v1/status-updates/{id}', { id }));
    context.terminal.say(`Withdrew update ${id}. Messages that were sent cannot be recalled.`);
  })
    .description('take a status update off status pages and feeds')
    .argument('<update>', 'id of the update, or "latest" for the last one of the latest incident');
}

const POSTMORTEM_HELP = `
Example:
  $ trustmonitor incidents postmortem latest > postmortem.md
  $ trustmonitor incidents update latest --phase postmortem --file postmortem.md`;

function postmortem(context: Context): Command {
  return subcommand('postmortem', context, async (api, { json, internal }, [given = '']) => {
    const at =
      internal === true
        ? route('/v1/incidents/{id}/write-up', { id: await resolveIncident(api, given) })
        : route('/v1/status-updates/postmortem-draft', { incident: await eitherId(api, given) });
    const draft = await api.get(at, PostmortemDraft);
    if (json === true) context.terminal.json(draft);
    else context.terminal.print(draft.text);
  })
    .description('print a draft post-mortem from the public timeline')
    .argument('<id>', INCIDENT_ARGUMENT)
    .option('--internal', 'write for colleagues: name monitors, notes, and who responded when')
    .addHelpText('after', POSTMORTEM_HELP);
}

function printDeclared(
  incident: DeclaredIncident,
  { json }: Options,
  { terminal, settings }: Context,
): void {
  if (json === true) {
    terminal.json(incident);
    return;
  }
  const { id, title, impact, components, incidents, state, url, updates } = incident;
  terminal.facts([
    { name: 'Declared', text: id },
    { name: 'Title', text: title },
    { name: 'State', text: state },
    { name: 'Impact', text: impact },
    { name: 'Affects', text: components.join(', ') || 'the page' },
    ...(incidents.length === 0 ? [] : [{ name: 'Stands for', text: incidents.join(', ') }]),
    { name: 'Link', text: url },
  ]);
  terminal.print('');
  terminal.table(updates, [
    { title: 'UPDATE', cell: (one) => one.id },
    { title: 'AT', cell: ({ at }) => instant(at) },
    { title: 'PHASE', cell: ({ phase }) => phase ?? '' },
    { title: 'TEXT', cell: ({ text }) => text.split('\n')[0] ?? '' },
  ]);
  if (state === 'resolved') return;
  terminal.say(
    `\nEnd it with: ${settings.commandName} incidents update ${id} TEXT --phase resolved`,
  );
}

/** For the list of measured incidents. Callers limited to a team get no such list. */
export async function mentionDeclared(
  api: ApiClient,
  { terminal, settings }: Context,
): Promise<void> {
  const open = await api
    .list('/v1/declared-incidents', DeclaredIncident, { state: 'open', limit: 1 })
    .catch(() => []);
  if (open.length > 0)
    terminal.say(`Declared incidents are open. See: ${settings.commandName} incidents declared`);
}

const missing = (what: string, hint: string) =>
  new TrustMonitorError('config.invalid', what, { hint });

async function textOf(written: string | undefined, { file }: Options): Promise<string | undefined> {
  if (file === undefined) return written;
  if (written !== undefined) throw missing('there are two texts', 'give either the text or --file');
  return readTextFile(file, (cause: unknown) => {
    throw new TrustMonitorError('config.invalid', `cannot read ${file}`, {
      where: '--file',
      cause,
    });
  });
}

const newestDeclared = async (api: ApiClient): Promise<string | undefined> =>
  (await api.list('/v1/declared-incidents', DeclaredIncident, { limit: 1 }))[0]?.id;

async function declaredId(api: ApiClient, given: string): Promise<string> {
  if (given !== 'latest' && !isUuid(given)) throw noIncident(given);
  const id = given === 'latest' ? await newestDeclared(api) : given;
  if (id !== undefined) return id;
  throw new TrustMonitorError('not_found', 'no incident has been declared yet');
}

/** Ids sort by time. */
async function eitherId(api: ApiClient, given: string): Promise<string> {
  const declared = given === 'latest' ? await newestDeclared(api) : undefined;
  if (declared === undefined) return resolveIncident(api, given);
  const [measured] = await api.incidents({ limit: 1 });
  return measured !== undefined && measured.id > declared ? measured.id : declared;
}

async function updateId(api: ApiClient, given: string): Promise<string> {
  if (given !== 'latest') return given;
  const incident = await eitherId(api, given);
  const last = (
    await api.get(route('/v1/status-updates', { incident }), StatusUpdateList)
  ).updates.at(-1);
  if (last !== undefined) return last.id;
  throw new TrustMonitorError('not_found', `incident ${incident} has no status update`);
}

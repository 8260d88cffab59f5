/** `trustmonitor history [list|search|restore]` */
import {
  AUDIT_CSV,
  AuditResource,
  describeActor,
  describeAuditEntry,
  MONITOR_KIND,
  RESOURCE_KINDS,
  TrustMonitorError,
  type ChangeResource,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { chooseLimit, withPeriod, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { instant } from '@trustmonitor/cli-base/output/words';
import { describeField } from '../../platform/monitors-file/print-plan.ts';

interface Options extends ApiDataOptions {
  readonly kind: string;
}

const DONE = { create: 'created it', update: 'changed it', delete: 'deleted it' } as const;

export function command(context: Context): Command {
  return new Command('history')
    .addCommand(listCommand(context), { isDefault: true })
    .addCommand(searchCommand(context))
    .addCommand(restoreCommand(context));
}

function withSubject(one: Command): Command {
  const kind = new Option('--kind <kind>', 'what it is')
    .choices(RESOURCE_KINDS.map(({ name }) => name))
    .default(MONITOR_KIND.name);
  return withApiData(one).argument('<resource>', 'its id or name, or `routing`').addOption(kind);
}

function pathOf(id: string, options: Options): string {
  const isNamed = ({ name, isSingle }: ResourceKind) => isSingle === true && name === id;
  const kind =
    RESOURCE_KINDS.find(isNamed) ??
    RESOURCE_KINDS.find(({ name }) => name === options.kind) ??
    MONITOR_KIND;
  return kind.isSingle === true ? kind.path : `${kind.path}/${encodeURIComponent(id)}`;
}

function listCommand({ settings, terminal }: Context): Command {
  return withSubject(new Command('list'))
    .description('show who changed what, newest first')
    .action(async (id: string, options: Options) => {
      const changes = await (await connectApi(options, settings)).changes(pathOf(id, options));
      if (options.json === true) terminal.json(changes);
      else if (changes.length === 0) terminal.say(`No ${options.kind} ${id} has a history.`);
      else terminal.print(changes.flatMap(describeChange).join('\n'));
    });
}

function describeChange(change: ChangeResource): string[] {
  const { id, at, action, fields } = change;
  const done = change.restored === true ? 'restored it' : DONE[action];
  const head = printable(`${instant(at)}  ${describeActor(change)} ${done}  (${id})`);
  return [head, ...(action === 'update' ? (fields ?? []).map(describeField) : [])];
}

function searchCommand({ settings, terminal }: Context): Command {
  return withPeriod(withApiData(new Command('search')))
    .description('search the whole change history, newest first')
    .argument('[words...]', 'such as: token revoked (default: the last 50 changes)')
    .action(async (words: string[], options: ApiDataOptions & PeriodOptions) => {
      const api = await connectApi(options, settings);
      const q = words.join(' ').trim();
      const query = q === '' ? { limit: chooseLimit(options, 50) } : { q };
      const entries = await api.list('/v1/audit', AuditResource, {
        ...periodQuery(options),
        ...query,
      });
      if (options.json === true) terminal.json(entries);
      else if (options.csv === true) printCsv(terminal, AUDIT_CSV, entries);
      else if (entries.length === 0) terminal.say('No matching entries.');
      else terminal.print(entries.flatMap(describeEntry).map(printable).join('\n'));
    });
}

function describeEntry(entry: AuditResource): string[] {
  const { who, action, target, details } = describeAuditEntry(entry);
  const what = target === '' ? action : `${action}: ${target}`;
  return [`${instant(entry.at)}  ${what}, by ${who}`, ...details.map((line) => `     ${line}`)];
}

function restoreCommand({ settings, terminal }: Context): Command {
  return withSubject(new Command('restore'))
    .description('restore the version after a change; secrets keep their present values')
    .argument('<change>', 'an id from the list')
    .action(async (id: string, wanted: string, options: Options) => {
      const [api, path] = [
        await connectToChange(options, { settings, terminal }),
        pathOf(id, options),
      ];
      const change = (await api.changes(path)).find((one) => one.id === wanted);
      if (change === undefined || change.spec === null) {
        throw new TrustMonitorError('not_found', `${id} has no version ${wanted}`, {
          hint: `Choose a change that created or changed it: trustmonitor history ${id}.`,
        });
      }
      if (change.obstacle !== undefined) {
        const isDeleted = options.kind === MONITOR_KIND.name && (await api.lacks(path));
        throw new TrustMonitorError(
          'input.invalid',
          `this version cannot be restored: ${change.obstacle}`,
          {
            hint: isDeleted
              ? `Restore the monitor first, with its secrets: trustmonitor monitors restore ${id}.`
              : 'Edit it instead, and give what is missing.',
          },
        );
      }
      await api.restore(path, change.spec);
      if (options.json !== true)
        terminal.print(`Restored ${id} as it was at ${instant(change.at)}.`);
    });
}

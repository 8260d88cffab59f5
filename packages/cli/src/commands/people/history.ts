/** `trustmonitor history [list|restore]` */
import {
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

function describeChange({ id, at, actor, action, fields }: ChangeResource): string[] {
  const head = printable(`${instant(at)}  ${actor} ${DONE[action]}  (${id})`);
  return [head, ...(action === 'update' ? (fields ?? []).map(describeField) : [])];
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
      await api.restore(path, change.spec);
      if (options.json !== true)
        terminal.print(`Restored ${id} as it was at ${instant(change.at)}.`);
    });
}

/** Gives a noun, such as `tokens`, the five verbs that all nouns have. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';

export const VERBS = ['list', 'show', 'add', 'edit', 'delete'] as const;

/** For a verb that makes no sense for the noun: what to write instead. */
export type Verbs = Readonly<Record<(typeof VERBS)[number], Command | string>>;

/** The first verb that it has runs when none is named, unless that needs an argument. */
export function withVerbs(noun: Command, verbs: Verbs): Command {
  const first = VERBS.find((name) => typeof verbs[name] !== 'string');
  for (const name of VERBS) {
    const verb = verbs[name];
    if (typeof verb === 'string') noun.addCommand(refusal(noun, name, verb), { hidden: true });
    else
      noun.addCommand(verb, { isDefault: name === first && verb.registeredArguments.length === 0 });
  }
  return noun;
}

function refusal(noun: Command, verb: string, hint: string): Command {
  return new Command(verb)
    .helpOption(false)
    .allowUnknownOption()
    .allowExcessArguments()
    .action(() => {
      throw new TrustMonitorError('input.invalid', `there is no command "${noun.name()} ${verb}"`, {
        hint,
      });
    });
}

interface Row<Shown> {
  /** `a silence` */
  readonly what: string;
  readonly argument: readonly [name: string, help: string];
  readonly read: (api: ApiClient, given: string) => Promise<Shown>;
  readonly columns: readonly Column<Shown>[];
}

/** `show` for a noun whose list already has all that is known of one. */
export function showRowCommand<Shown>({ terminal, settings }: Context, row: Row<Shown>): Command {
  return withApiData(new Command('show'))
    .description(`show ${row.what}`)
    .argument(...row.argument)
    .action(async (given: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const shown = await row.read(await connectApi(options, settings), given);
      if (options.json === true) terminal.json(shown);
      else terminal.table([shown], row.columns);
    });
}

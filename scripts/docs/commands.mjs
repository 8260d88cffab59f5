// The list of docs/cli.md, from the commands themselves.
import { programOf } from '../../packages/cli/src/commands/index.ts';
import { VERBS } from '../../packages/cli/src/platform/verbs/noun.ts';
import { code } from './markdown.mjs';

const argumentOf = (argument) => {
  const name = argument.name().toUpperCase() + (argument.variadic ? '...' : '');
  return argument.required ? name : `[${name}]`;
};

/** Without deprecated commands, refusals and commander's own `help`. */
const listOffered = (command) =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => command.commands.includes(one));

/** The page tells the five verbs once, so a noun only names those that it lacks. */
function itemsOf(command, parents) {
  const words = [...parents, command.name()];
  const offered = listOffered(command);
  const isNoun = VERBS.every((verb) => command.commands.some((one) => one.name() === verb));
  const below = offered.flatMap((one) =>
    isNoun && VERBS.includes(one.name()) ? [] : itemsOf(one, words),
  );
  const what = command.description().replaceAll(/(?<!`)TM_\*/g, code);
  if (isNoun) {
    const lacking = VERBS.filter((verb) => !offered.some((one) => one.name() === verb));
    const but = lacking.length === 0 ? '' : ` (without ${lacking.map(code).join(', ')})`;
    return [`- ${code(`${words.join(' ')} VERB`)}: ${what}${but}\n`, ...below];
  }
  // Commander offers no public way to ask whether a command does anything itself.
  if (command._actionHandler === null) return below;
  const required = command.options
    .filter((one) => one.mandatory)
    .map(({ long, flags }) => `${long} ${/<([^>.]+)/.exec(flags)?.[1].toUpperCase() ?? ''}`.trim());
  const usage = [...words, ...command.registeredArguments.map(argumentOf), ...required].join(' ');
  return [`- ${code(usage)}: ${what}\n`, ...below];
}

/** One list for each group of `help all`. The commands are only inspected, never run. */
export async function commandLists() {
  const commands = listOffered(await programOf({ settings: { version: '' } }));
  const lists = {};
  for (const command of commands) {
    const group = command.helpGroup().replace(':', '').toLowerCase();
    lists[group] = (lists[group] ?? '') + itemsOf(command, []).join('');
  }
  return lists;
}

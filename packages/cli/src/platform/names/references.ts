/**
 * Finds the arguments and options that stand for a resource. Their placeholder says so: `<monitor>`, `[monitors...]`
 * and `--page <status-page>` take an id or a name, and the command's action gets the id.
 */
import type { Command } from 'commander';

export const NAMED_KINDS = [
  'monitor',
  'channel',
  'client',
  'personal-channel',
  'rotation',
  'source',
  'slo',
  'maintenance',
  'status-page',
  'sla',
  'team',
] as const;
export type NamedKind = (typeof NAMED_KINDS)[number];

export interface Reference {
  readonly kind: NamedKind;
  readonly texts: readonly string[];
  replace(ids: readonly string[]): void;
}

/** A `<resource>` is of the kind that the option `--kind` names. */
export function findKind(placeholder: string, command: Command): NamedKind | undefined {
  const word = /^resources?$/.test(placeholder)
    ? String(command.getOptionValue('kind')).replaceAll('_', '-')
    : placeholder;
  return NAMED_KINDS.find((kind) => word === kind || word === `${kind}s`);
}

export const placeholderOf = (flags: string): string => /[<[]([\w-]+)/.exec(flags)?.[1] ?? '';

/** Those that a parsed command line has given. */
export function listReferences(command: Command): Reference[] {
  const ofArguments = command.registeredArguments.flatMap((argument, i) =>
    refer(findKind(argument.name(), command), command.processedArgs[i], (value) => {
      const ids = [value].flat();
      command.processedArgs[i] = value;
      command.args.splice(i, ids.length, ...ids);
    }),
  );
  return [...ofArguments, ...listInOptions(command)];
}

/** A parent consumes the options that it shares with its subcommand. */
function listInOptions(command: Command | null): Reference[] {
  if (command === null) return [];
  const own = command.options.flatMap((option) => {
    const [key, kind] = [option.attributeName(), findKind(placeholderOf(option.flags), command)];
    return refer(kind, command.getOptionValue(key), (value) => command.setOptionValue(key, value));
  });
  return [...own, ...listInOptions(command.parent)];
}

function refer(
  kind: NamedKind | undefined,
  given: unknown,
  set: (value: string | string[]) => void,
): Reference[] {
  const texts = [given].flat().filter((one) => typeof one === 'string');
  if (kind === undefined || texts.length === 0) return [];
  return [{ kind, texts, replace: (ids) => set(Array.isArray(given) ? [...ids] : (ids[0] ?? '')) }];
}

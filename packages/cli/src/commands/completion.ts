/** `trustmonitor completion bash|zsh|fish` */
import { Argument, Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { INCIDENT_ARGUMENT } from '../platform/input/incident-id.ts';
import { placeholderOf } from '../platform/names/references.ts';

const SCRIPTS = { bash, zsh, fish };
type Shell = keyof typeof SCRIPTS;

const HELP = `
Examples:
  source <(trustmonitor completion bash)                        in ~/.bashrc
  source <(trustmonitor completion zsh)                         in ~/.zshrc, after compinit
  trustmonitor completion fish > ~/.config/fish/completions/trustmonitor.fish
`;

export function command(context: Context): Command {
  return new Command('completion')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(SCRIPTS)))
    .addHelpText('after', HELP)
    .action((shell: Shell, _options: object, command: Command) => {
      const root = command.parent;
      if (root !== null) context.terminal.print(SCRIPTS[shell](placesOf(root, '')));
    });
}

/** The words that may follow `path`, such as `demo break`. The top level has an empty path. */
interface Completion {
  readonly path: string;
  readonly words: readonly string[];
  /** The list of the API whose ids its arguments take. */
  readonly list: string | undefined;
  /** The same for each option that takes an id. */
  readonly optionLists: readonly (readonly [option: string, list: string])[];
}

const LISTS = [
  'monitors',
  'regions',
  'incidents',
  'channels',
  'clients',
  'rotations',
  'status-pages',
  'teams',
];
const findList = (placeholder: string): string | undefined =>
  LISTS.find((list) => list === placeholder || list === `${placeholder}s`);

/** Shells expand the words that they are offered, so only plain ids of a server's answer are kept. */
const PLAIN_ID = "grep -E '^[a-z0-9-]+$'";

function placesOf(command: Command, path: string): Completion[] {
  const options = command.options.flatMap(({ long, hidden }) =>
    long === undefined || hidden ? [] : [long],
  );
  const offered = command
    .createHelp()
    .visibleCommands(command)
    .filter((child) => command.commands.includes(child));
  const children = offered.map((child) => child.name());
  const inside = offered.flatMap((child) => placesOf(child, `${path} ${child.name()}`.trim()));
  const [list] = command.registeredArguments.flatMap((one) =>
    one.description === INCIDENT_ARGUMENT ? 'incidents' : (findList(one.name()) ?? []),
  );
  const optionLists = command.options.flatMap(({ long = '', flags }) => {
    const own = findList(placeholderOf(flags)) ?? findList(long.slice(2));
    return own === undefined || !flags.includes('<') ? [] : [[long, own] as const];
  });
  return [{ path, words: [...children, ...options, '--help'], list, optionLists }, ...inside];
}

/** Skips options, and completes file names if no word matches. Ids come from the server that the line names. */
function bash(places: readonly Completion[]): string {
  const lists = places.flatMap(({ path, list, optionLists }) => [
    ...optionLists.map(([option, own]) => `    "${path}|${option}") echo ${own} ;;`),
    ...(list === undefined ? [] : [`    "${path}|"*) echo ${list} ;;`]),
  ]);
  // In zsh, a variable named `path` is the search path.
  return `_trustmonitor() {
  local place="" word i list words current="\${COMP_WORDS[COMP_CWORD]}"
  local -a server
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    case "$word" in --context|--url|--token-file|--data) server+=("$word" "\${COMP_WORDS[i+1]}") ;; esac
    case " $(_trustmonitor_words "$place") " in
      *" $word "*) [[ $word == -* ]] || place="\${place:+$place }$word" ;;
    esac
  done
  words="$(_trustmonitor_words "$place")"
  list="$(_trustmonitor_list "$place|$word")"
  if [[ -n $list && $current != -* ]]; then
    [[ $word == -* ]] && words=""
    words="$words $("\${COMP_WORDS[0]}" api "$list" --print id $([[ $list == incidents ]] || echo --paginate) "\${server[@]}" 2>/dev/null | ${PLAIN_ID})"
  fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
_trustmonitor_words() {
  case "$1" in
${places.map(({ path, words }) => `    "${path}") echo "${words.join(' ')}" ;;`).join('\n')}
  esac
}
_trustmonitor_list() {
  case "$1" in
${lists.join('\n')}
  esac
}
complete -o default -F _trustmonitor trustmonitor tm`;
}

/** zsh can run bash's completion functions. */
function zsh(places: readonly Completion[]): string {
  return `autoload -U +X bashcompinit && bashcompinit\n${bash(places)}`;
}

function fish(places: readonly Completion[]): string {
  const lines = places.flatMap(({ path, words, list, optionLists }) => {
    const conditions = path.split(' ').map((name) => `__fish_seen_subcommand_from ${name}`);
    const when = path === '' ? '__fish_use_subcommand' : conditions.join('; and ');
    const offers = [
      `-a '${words.join(' ')}'`,
      ...(list === undefined ? [] : [`-a '(__trustmonitor_ids ${list})'`]),
      ...optionLists.map(([one, own]) => `-l ${one.slice(2)} -x -a '(__trustmonitor_ids ${own})'`),
    ];
    return ['trustmonitor', 'tm'].flatMap((name) =>
      offers.map((offer) => `complete -c ${name} -n '${when}' ${offer}`),
    );
  });
  return `function __trustmonitor_ids
  set -l words (commandline -opc)
  set -l more
  for option in --context --url --token-file --data
    set -l i (contains -i -- $option $words); and set -a more $option $words[(math $i + 1)]
  end
  test $argv[1] = incidents; or set -a more --paginate
  command $words[1] api $argv[1] --print id $more 2>/dev/null | ${PLAIN_ID}
end
${lines.join('\n')}`;
}

/** `trustmonitor completion bash|zsh|fish` */
import { Argument, Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';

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
}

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
  return [{ path, words: [...children, ...options, '--help'] }, ...inside];
}

/** Skips options, and completes file names if no word matches. */
function bash(places: readonly Completion[]): string {
  return `_trustmonitor() {
  local path="" word i
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    case " $(_trustmonitor_words "$path") " in
      *" $word "*) [[ $word == -* ]] || path="\${path:+$path }$word" ;;
    esac
  done
  COMPREPLY=($(compgen -W "$(_trustmonitor_words "$path")" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
_trustmonitor_words() {
  case "$1" in
${places.map(({ path, words }) => `    "${path}") echo "${words.join(' ')}" ;;`).join('\n')}
  esac
}
complete -o default -F _trustmonitor trustmonitor tm`;
}

/** zsh can run bash's completion functions. */
function zsh(places: readonly Completion[]): string {
  return `autoload -U +X bashcompinit && bashcompinit\n${bash(places)}`;
}

function fish(places: readonly Completion[]): string {
  const lines = places.map(({ path, words }) => {
    const conditions = path.split(' ').map((name) => `__fish_seen_subcommand_from ${name}`);
    const when = path === '' ? '__fish_use_subcommand' : conditions.join('; and ');
    return ['trustmonitor', 'tm']
      .map((name) => `complete -c ${name} -n '${when}' -a '${words.join(' ')}'`)
      .join('\n');
  });
  return lines.join('\n');
}

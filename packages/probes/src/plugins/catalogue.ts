/** The operator's allow list of programs and arguments for `type: plugin`. See docs/plugins.md. */
import {
  DurationInput,
  escapePointer,
  parseDuration,
  parserOf,
  Slug,
  Strict,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { compileRegex } from '../engines.ts';
import { invalidInput, messageOf } from '../failure.ts';

const Option = Type.String({
  pattern: '^--?[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$',
  patternErrorMessage: 'must be an option such as --hostname or -H',
});
const Variable = Type.String({
  pattern: '^[A-Z][A-Z0-9_]{0,62}$',
  patternErrorMessage: 'must be the name of a variable, such as PGPASSWORD',
});
const Text = Type.String({ maxLength: 4_096, pattern: '^[^\\x00]*$' });
const Size = Type.String({
  pattern: '^[1-9][0-9]{0,8} ?(?:KiB|MiB|GiB)$',
  patternErrorMessage: 'must be a size such as 256MiB',
});

/** Without an `option`, the value is a positional argument after all options. */
const common = { option: Type.Optional(Option), required: Type.Optional(Type.Boolean()) };
const number = {
  ...common,
  min: Type.Optional(Type.Number()),
  max: Type.Optional(Type.Number()),
};

export const ArgumentRule = Type.Union([
  /** A name or an address that this agent may probe. `pass: name`: the program looks it up again. */
  Strict({
    type: Type.Literal('host'),
    ...common,
    pass: Type.Optional(Type.Enum(['address', 'name'])),
  }),
  Strict({ type: Type.Literal('integer'), ...number }),
  Strict({ type: Type.Literal('number'), ...number }),
  /** The whole value must match the pattern (RE2). */
  Strict({ type: Type.Literal('text'), ...common, pattern: Text }),
  Strict({
    type: Type.Literal('enum'),
    ...common,
    values: Type.Array(Text, { minItems: 1, maxItems: 256 }),
  }),
  /** Other users of the machine can read arguments, but not environment variables. */
  Strict({ type: Type.Literal('secret'), ...common, variable: Type.Optional(Variable) }),
  /** Passed, without a value, if it is `true`. */
  Strict({ type: Type.Literal('flag'), option: Option }),
]);
export type ArgumentRule = Static<typeof ArgumentRule>;

const Entry = Strict({
  program: Type.String({
    pattern: '^/[^\\x00]*[^/\\x00]$',
    patternErrorMessage: 'must be an absolute path, such as /usr/lib/nagios/plugins/check_pgsql',
    maxLength: 1_024,
  }),
  /** Passed first, in every run. */
  always: Type.Optional(Type.Array(Text, { maxItems: 64 })),
  arguments: Type.Optional(
    Type.Record(Type.String({ pattern: '^[a-z][A-Za-z0-9_-]{0,62}$' }), ArgumentRule, {
      additionalProperties: false,
      maxProperties: 32,
    }),
  ),
  /** Receives the timeout in whole seconds, so that the program can report a timeout itself. */
  timeoutOption: Type.Optional(Option),
  environment: Type.Optional(
    Type.Record(Variable, Text, { additionalProperties: false, maxProperties: 64 }),
  ),
  timeout: Type.Optional(DurationInput),
  memory: Type.Optional(Size),
  output: Type.Optional(Size),
  /** It also runs where the agent's keys cannot be hidden from it. */
  trusted: Type.Optional(Type.Boolean()),
});

const File = Strict({ plugins: Type.Record(Type.String(), Entry, { maxProperties: 256 }) });

/** An entry with its defaults applied. */
export interface Plugin {
  readonly name: string;
  readonly program: string;
  readonly always: readonly string[];
  readonly rules: ReadonlyMap<string, ArgumentRule>;
  readonly timeoutOption: string | null;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly memoryBytes: number;
  readonly outputBytes: number;
  readonly isTrusted: boolean;
}

/** By name. */
export type Plugins = ReadonlyMap<string, Plugin>;

/** No monitor's timeout is longer than this one, so by default a program has the monitor's. */
const DEFAULTS = { timeout: '5m', memory: '256MiB', output: '64KiB' } as const;
const MAX_TIMEOUT_MS = 300_000;

/** Variables that change how any program runs, or that the agent sets. */
const RESERVED =
  /^(?:LD_|DYLD_|GCONV_|BASH|PYTHON|PERL|RUBY|NODE_|TM_)|^(?:PATH|HOME|TMPDIR|ENV|SHELL|IFS|LC_ALL)$/;

const fileParser = parserOf(File);
const nameParser = parserOf(Slug);

/** Throws `input.invalid`, with a pointer to the field. */
export function readPlugins(value: unknown): Plugins {
  const { plugins } = fileParser.parse(value, 'the list of plugins');
  return new Map(
    Object.entries(plugins).map(([name, entry]) => [name, complete(name, entry)] as const),
  );
}

function complete(name: string, entry: Static<typeof Entry>): Plugin {
  const at = `/plugins/${escapePointer(name)}`;
  if (!nameParser.check(name))
    throw invalidInput(at, 'must be a name of lower-case letters, digits, dashes');
  const rules = new Map(Object.entries(entry.arguments ?? {}));
  for (const [argument, rule] of rules) refuseUnsafe(rule, `${at}/arguments/${argument}`);
  const timeoutMs = parseDuration(entry.timeout ?? DEFAULTS.timeout, `${at}/timeout`);
  if (timeoutMs < 100 || timeoutMs > MAX_TIMEOUT_MS) {
    throw invalidInput(`${at}/timeout`, 'must be from 100ms to 5m');
  }
  return {
    name,
    program: entry.program,
    always: entry.always ?? [],
    rules,
    timeoutOption: entry.timeoutOption ?? null,
    environment: entry.environment ?? {},
    timeoutMs,
    memoryBytes: bytesOf(entry.memory ?? DEFAULTS.memory),
    outputBytes: bytesOf(entry.output ?? DEFAULTS.output),
    isTrusted: entry.trusted ?? false,
  };
}

function refuseUnsafe(rule: ArgumentRule, at: string): void {
  if (rule.type === 'text') {
    try {
      compileRegex(rule.pattern);
    } catch (error) {
      throw invalidInput(`${at}/pattern`, `is not a regular expression (RE2): ${messageOf(error)}`);
    }
  }
  if (rule.type !== 'secret' || rule.variable === undefined) return;
  if (rule.option !== undefined) throw invalidInput(`${at}/variable`, 'does not go with `option`');
  if (RESERVED.test(rule.variable)) {
    throw invalidInput(`${at}/variable`, `${rule.variable} changes how programs run: use another`);
  }
}

const UNITS: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };

function bytesOf(size: string): number {
  return Number.parseInt(size, 10) * (UNITS[size.slice(-3)] ?? 1);
}

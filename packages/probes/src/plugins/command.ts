/** Builds a plugin's command line from the monitor's arguments and the operator's rules. */
import type { PluginCheck, Secrets } from '@trustmonitor/protocol';
import { matches } from '../engines.ts';
import { ProbeFailure } from '../failure.ts';
import type { ArgumentRule, Plugin } from './catalogue.ts';
import { reveal } from '../reveal.ts';

export interface Command {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** The address or name to pass for a host. Throws if the guard refuses it. */
export type FindHost = (
  host: string,
  rule: Extract<ArgumentRule, { type: 'host' }>,
) => Promise<string>;

/** Throws `unsupported`, an abstention, for arguments that the operator does not allow. */
export async function commandFor(
  plugin: Plugin,
  given: PluginCheck['plugin']['arguments'],
  secrets: Secrets,
  findHost: FindHost,
): Promise<Command> {
  refuseUnknown(plugin, Object.keys(given));
  const options: string[] = [];
  const operands: string[] = [];
  const environment: Record<string, string> = { ...plugin.environment };
  // Keep the operator's order: positional arguments depend on it.
  for (const [name, rule] of plugin.rules) {
    const written = Object.hasOwn(given, name) ? given[name] : undefined;
    if (written === undefined) {
      if ('required' in rule && rule.required) throw refused(plugin, name, 'is required');
      continue;
    }
    const text = reveal(written, secrets);
    const why = violationOf(rule, text);
    if (why !== null) throw refused(plugin, name, why);
    const value = rule.type === 'host' ? await findHost(text, rule) : text;
    if (rule.type === 'flag') {
      if (value === 'true') options.push(rule.option);
    } else if (rule.type === 'secret' && rule.variable !== undefined) {
      environment[rule.variable] = value;
    } else if (rule.option?.startsWith('--') === true) {
      options.push(`${rule.option}=${value}`);
    } else if (value === '' || value.startsWith('-')) {
      // The program might parse it as an option; only `--name=value` is safe.
      throw refused(plugin, name, value === '' ? 'is empty' : 'must not begin with -');
    } else if (rule.option === undefined) {
      operands.push(value);
    } else {
      options.push(rule.option, value);
    }
  }
  const positional = operands.length === 0 ? [] : ['--', ...operands];
  return { args: [...plugin.always, ...options, ...positional], environment };
}

function refuseUnknown(plugin: Plugin, names: readonly string[]): void {
  const unknown = names.find((name) => !plugin.rules.has(name));
  if (unknown === undefined) return;
  const known = [...plugin.rules.keys()].join(', ');
  throw refused(plugin, unknown, `is not allowed; allowed are: ${known === '' ? 'none' : known}`);
}

function refused({ name }: Plugin, argument: string, why: string): ProbeFailure {
  return new ProbeFailure(
    'unsupported',
    `this agent cannot run ${name}: its argument ${argument} ${why}`,
  );
}

/** Null if the rule allows the value. */
function violationOf(rule: ArgumentRule, text: string): string | null {
  // Prevents line injection into files or protocols that the program writes.
  // eslint-disable-next-line no-control-regex -- matches control characters on purpose
  if (/[\u0000-\u001f\u007f]/.test(text)) return 'has a control character';
  switch (rule.type) {
    case 'integer':
    case 'number':
      return numberViolation(rule, text);
    case 'text':
      return matches(`^(?:${rule.pattern})$`, text) ? null : `does not match ${rule.pattern}`;
    case 'enum':
      return rule.values.includes(text) ? null : `is none of ${rule.values.join(', ')}`;
    case 'flag':
      return text === 'true' || text === 'false' ? null : 'is neither true nor false';
    case 'host':
      return /^[^\s/?#@[\]\\]{1,253}$/.test(text) ? null : 'is not a host name or an address';
    case 'secret':
      return null;
  }
}

function numberViolation(
  { type, min = -Infinity, max = Infinity }: Extract<ArgumentRule, { type: 'integer' | 'number' }>,
  text: string,
): string | null {
  const form = type === 'integer' ? /^-?\d{1,15}$/ : /^-?\d{1,15}(?:\.\d{1,15})?$/;
  if (!form.test(text)) return type === 'integer' ? 'is not a whole number' : 'is not a number';
  if (Number(text) < min) return `is below ${min}`;
  return Number(text) > max ? `is above ${max}` : null;
}

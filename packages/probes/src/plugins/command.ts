/** A monitor's arguments, held against the operator's rules -> how the program is called. */
import type { PluginCheck, Secrets } from '@trustmonitor/protocol';
import { matches } from '../assertions/engines.ts';
import { ProbeFailure } from '../failure.ts';
import { reveal } from '../secrets.ts';
import type { ArgumentRule, Plugin } from './catalogue.ts';

export interface Command {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** What a host may be reached by; throws where this agent may not probe it. */
export type FindHost = (
  host: string,
  rule: Extract<ArgumentRule, { type: 'host' }>,
) => Promise<string>;

/** Throws `unsupported` for arguments that the operator does not allow: no word about the target. */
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
    const why = whyNot(rule, text);
    if (why !== null) throw refused(plugin, name, why);
    const value = rule.type === 'host' ? await findHost(text, rule) : text;
    if (rule.type === 'flag') {
      if (value === 'true') options.push(rule.option);
    } else if (rule.type === 'secret' && rule.variable !== undefined) {
      environment[rule.variable] = value;
    } else if (rule.option?.startsWith('--') === true) {
      options.push(`${rule.option}=${value}`);
    } else if (value === '' || value.startsWith('-')) {
      // Programs differ in what they take for an option; behind `--name=` it can be none.
      throw refused(plugin, name, value === '' ? 'is empty' : 'must not begin with -');
    } else if (rule.option === undefined) {
      operands.push(value);
    } else {
      options.push(rule.option, value);
    }
  }
  const behind = operands.length === 0 ? [] : ['--', ...operands];
  return { args: [...plugin.always, ...options, ...behind], environment };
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
    `this agent does not run ${name} so: its argument ${argument} ${why}`,
  );
}

/** Null where the rule allows the value. */
function whyNot(rule: ArgumentRule, text: string): string | null {
  // A line would end in a file or a protocol that the program writes it to.
  // eslint-disable-next-line no-control-regex -- control characters are what is refused
  if (/[\u0000-\u001f\u007f]/.test(text)) return 'has a control character';
  switch (rule.type) {
    case 'integer':
    case 'number':
      return whyNoNumber(rule, text);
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

function whyNoNumber(
  { type, min = -Infinity, max = Infinity }: Extract<ArgumentRule, { type: 'integer' | 'number' }>,
  text: string,
): string | null {
  const form = type === 'integer' ? /^-?\d{1,15}$/ : /^-?\d{1,15}(?:\.\d{1,15})?$/;
  if (!form.test(text)) return type === 'integer' ? 'is not a whole number' : 'is not a number';
  if (Number(text) < min) return `is below ${min}`;
  return Number(text) > max ? `is above ${max}` : null;
}

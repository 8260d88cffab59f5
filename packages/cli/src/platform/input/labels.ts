/** Reads the values of `--label`. */
import { TrustMonitorError } from '@trustmonitor/protocol';

export interface LabelCondition {
  readonly name: string;
  readonly pattern: string;
  readonly isNegated: boolean;
}

const refuse = (message: string, hint: string) =>
  new TrustMonitorError('input.invalid', message, { hint });

/** `env=prod`, `env!=prod`, or `env` for any value. `==` is `=`, as in kubectl. */
export function readCondition(text: string): LabelCondition {
  const [, name = '', operator = '=', pattern = '*'] = /^(.*?)(?:(!=|==?)(.*))?$/s.exec(text) ?? [];
  if (name === '') throw refuse(`--label "${text}" has no name`, 'write it as in team=shop');
  // An unset variable in `env!=$NAME` would select every monitor.
  if (operator === '!=' && pattern === '')
    throw refuse(`--label ${text} has no pattern`, `write it as in ${name}!=prod`);
  // Read as text, the syntax of kubectl and Prometheus would match nothing, or with != everything.
  if (/^!|!~/.test(name) || pattern.startsWith('~') || /,[^,=\s]+=/.test(pattern)) {
    throw refuse(
      `--label ${text} is not NAME=PATTERN or NAME!=PATTERN`,
      'give one label to each --label, with * as the only wildcard: --label "env=prod*" --label tier=web',
    );
  }
  return { name, pattern, isNegated: operator === '!=' };
}

/** For a selector that the server stores, which has one pattern for each label. */
export function readPatterns(texts: readonly string[]): Record<string, string> {
  const pairs = texts.map((text) => {
    const { name, pattern, isNegated } = readCondition(text);
    if (!isNegated) return [name, pattern] as const;
    throw refuse(
      `--label ${text}: this command cannot leave monitors out by a label`,
      `name the value that they have, as in ${name}=VALUE, with * as a wildcard`,
    );
  });
  return toRecord(pairs, 'give it once, with * as a wildcard, or run the command for each value');
}

/** For labels that a command sets. */
export function readLabels(texts: readonly string[]): Record<string, string> {
  const pairs = texts.map((text) => {
    const [, name, value = ''] = /^([^=]*[^=!])=(.*)$/s.exec(text) ?? [];
    if (name !== undefined) return [name, value] as const;
    throw refuse(`--label ${text} is not name=value`, 'Write it like --label team=payments.');
  });
  return toRecord(pairs, 'a label has one value, so give it once');
}

function toRecord(pairs: readonly (readonly [string, string])[], hint: string) {
  const labels = Object.fromEntries(pairs);
  const [name, value] = pairs.find(([one, given]) => labels[one] !== given) ?? [];
  if (name === undefined) return labels;
  throw refuse(`--label gives ${name} two values, "${value}" and "${labels[name]}"`, hint);
}

/** What a monitor asserts, in the words of a monitors file. */
import {
  checkKindOf,
  decodeCheck,
  formatAssertion,
  formatTrafficAssertion,
  type Monitor,
} from '@trustmonitor/protocol';

export interface AssertionList {
  readonly name: string;
  readonly lines: readonly string[];
}

export function assertionLists({ check, warn = [], traffic = [] }: Monitor): AssertionList[] {
  const steps = checkKindOf(check).stepsOf?.(check) ?? [];
  const lists = [
    { name: 'Required', lines: decodeCheck(check).assertions.map(formatAssertion) },
    { name: 'Warns unless', lines: warn.map(formatAssertion) },
    { name: 'Users’ requests', lines: traffic.map(formatTrafficAssertion) },
  ];
  return [
    ...steps.map(({ name, assertions }) => ({ name, lines: assertions.map(formatAssertion) })),
    ...lists.filter(({ lines }) => lines.length > 0),
  ];
}

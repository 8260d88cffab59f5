/** Finds invisible mistakes and reports them as the cause, where YAML would report a symptom. */
import { NO_BREAK_CAUSE, ODD_SPACES } from '@trustmonitor/protocol';
import { Scalar, isMap, visit, type Document } from 'yaml';
import type { FaultAtOffset } from './fault.ts';

const AFTER_KEY = new RegExp(`^[\\w.-]+:[${ODD_SPACES}]`);
/** Except URLs, and the recipients of routes. */
const UNSPACED_KEY = /^(?!rotation:|person:)[a-z][A-Za-z]*:(?!\/\/)\S/;

/** Finds mistakes that are valid YAML but change the meaning. */
export function findInvisible(document: Document): FaultAtOffset[] {
  const causes: FaultAtOffset[] = [];
  const note = (node: Scalar, what: string) => causes.push({ offset: node.range?.[0] ?? 0, what });
  visit(document, {
    Scalar(key, node, ancestors) {
      if (typeof node.value !== 'string' || node.type !== Scalar.PLAIN) return;
      const { value } = node;
      if (key === 'key') {
        if (isMap(ancestors.at(-2)) && new RegExp(`^[${ODD_SPACES}]`).test(value))
          note(node, NO_BREAK_CAUSE);
        return;
      }
      if (AFTER_KEY.test(value)) note(node, NO_BREAK_CAUSE);
      else if (/^[\u201c\u201d\u201e].*[\u201c\u201d]$/s.test(value)) {
        note(node, `has typographic quotes; write "${value.slice(1, -1)}"`);
      } else if (UNSPACED_KEY.test(value) && typeof key === 'number') {
        note(node, 'has no space after its colon; write "key: value"');
      }
    },
  });
  return causes;
}

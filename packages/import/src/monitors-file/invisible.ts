/** Finds invisible mistakes and reports them as the cause, where YAML would report a symptom. */
import { NO_BREAK_CAUSE, ODD_SPACES } from '@trustmonitor/protocol';
import { Scalar, isMap, visit, type Document } from 'yaml';
import { faultAtNode, type FaultAtOffset } from './fault.ts';
import { pathOf } from './pointer.ts';
import type { SchemaNode } from './schema-node.ts';
import { typesAt } from './types-wanted.ts';

const AFTER_KEY = new RegExp(`^[\\w.-]+:[${ODD_SPACES}]`);
const TYPOGRAPHIC = /^[\u201c\u201d\u201e].*[\u201c\u201d]$/s;
/** Except URLs. */
const UNSPACED_KEY = /^[a-z][A-Za-z]*:(?!\/\/)\S/;

/** Whether a value that is meant as it stands would be taken for a mistake without quotes. */
export const needsQuotes = (text: string): boolean =>
  AFTER_KEY.test(text) || TYPOGRAPHIC.test(text);

/** Finds mistakes that are valid YAML but change the meaning. */
export function findInvisible(document: Document, schema: SchemaNode): FaultAtOffset[] {
  const causes: FaultAtOffset[] = [];
  visit(document, {
    Scalar(key, node, ancestors) {
      if (typeof node.value !== 'string' || node.type !== Scalar.PLAIN) return;
      const { value } = node;
      const note = (what: string) => causes.push(faultAtNode([...ancestors, node], what));
      if (key === 'key') {
        if (isMap(ancestors.at(-2)) && new RegExp(`^[${ODD_SPACES}]`).test(value))
          causes.push(faultAtNode([node], NO_BREAK_CAUSE));
        return;
      }
      if (AFTER_KEY.test(value)) note(NO_BREAK_CAUSE);
      else if (TYPOGRAPHIC.test(value)) {
        note(`has typographic quotes; write "${value.slice(1, -1)}"`);
      } else if (UNSPACED_KEY.test(value) && typeof key === 'number') {
        // Where a list takes text, such as `people:all`, the colon is part of it.
        const wanted = typesAt(schema, pathOf([...ancestors, node]));
        if (wanted.has('object') && !wanted.has('string'))
          note('has no space after its colon; write "key: value"');
      }
    },
  });
  return causes;
}

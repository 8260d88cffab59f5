/** Inlines the files that `jsonSchema(order.json)` assertions refer to. */
import { decodeText, parseJsonText, schemaFileOf } from '@trustmonitor/protocol';
import { visit, type Document } from 'yaml';
import { faultAtNode, type FaultAtOffset } from './fault.ts';
import type { ReadFile } from './host.ts';

/** Paths are relative to the folder of `file`. */
export function readSchemaFiles(
  document: Document,
  file: string,
  readFile: ReadFile,
): FaultAtOffset[] {
  const faults: FaultAtOffset[] = [];
  visit(document, {
    Scalar(key, node, ancestors) {
      if (key === 'key' || typeof node.value !== 'string') return;
      const name = schemaFileOf(node.value);
      if (name === null) return;
      const read = readSchema(readFile(name, file), name);
      if ('what' in read) faults.push(faultAtNode([...ancestors, node], read.what));
      else node.value = `jsonSchema(${read.schema})`;
    },
  });
  return faults;
}

function readSchema(
  read: ReturnType<ReadFile>,
  name: string,
): { schema: string } | { what: string } {
  if (read === null) return { what: `there is no file ${name} beside this one` };
  if ('problem' in read) return { what: `${name} ${read.problem}` };
  try {
    return { schema: JSON.stringify(parseJsonText(decodeText(read.bytes, name), name)) };
  } catch (error) {
    return { what: (error as Error).message };
  }
}

/** Inlines the files that `jsonSchema(order.json)` assertions refer to. */
import { decodeText, schemaFileOf } from '@trustmonitor/protocol';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { visit, type Document } from 'yaml';
import type { FaultAtOffset } from './fault.ts';

/** The size limit of an assertion. */
const MAX_FILE_BYTES = 65_536;

/** Paths are relative to the folder of `file`. */
export function readSchemaFiles(document: Document, file: string): FaultAtOffset[] {
  const faults: FaultAtOffset[] = [];
  visit(document, {
    Scalar(key, node) {
      if (key === 'key' || typeof node.value !== 'string') return;
      const name = schemaFileOf(node.value);
      if (name === null) return;
      const read = readSchema(resolve(dirname(file), name), name);
      if ('what' in read) faults.push({ offset: node.range?.[0] ?? 0, what: read.what });
      else node.value = `jsonSchema(${read.schema})`;
    },
  });
  return faults;
}

function readSchema(path: string, name: string): { schema: string } | { what: string } {
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return { what: `there is no file ${name} beside this one` };
    return { what: `${name} cannot be read: ${code ?? String(error)}` };
  }
  if (text.length > MAX_FILE_BYTES) return { what: `${name} is larger than 64 KiB` };
  try {
    return { schema: JSON.stringify(JSON.parse(text)) };
  } catch {
    return { what: `${name} is not JSON` };
  }
}

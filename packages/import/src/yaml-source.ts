/** Parses YAML and keeps source positions. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { LineCounter, isMap, isScalar, isSeq, parseDocument, visit } from 'yaml';
import type { SourceText } from './draft.ts';

export interface YamlSource {
  /** Numbers and booleans keep their source text: 1.10 may be a version. */
  readonly value: unknown;
  /** The position of the value at `path`, or of its parent: `gatus.yaml:12:5`. */
  placeOf(path: readonly string[]): string;
}

/** Throws `input.malformed`, with the line. */
export function readYaml({ file, text }: SourceText): YamlSource {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, merge: true });
  const placeAt = (offset: number) => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${Math.max(1, line)}:${Math.max(1, col)}`;
  };
  const [error] = document.errors;
  if (error !== undefined) {
    throw new TrustMonitorError('input.malformed', `${file} is not YAML: ${error.message}`, {
      where: placeAt(error.pos[0]),
    });
  }
  visit(document, {
    Scalar(_, scalar) {
      const isPlain = typeof scalar.value === 'number' || typeof scalar.value === 'boolean';
      if (isPlain && scalar.source !== undefined) scalar.value = scalar.source;
    },
  });
  return {
    value: document.toJS({ maxAliasCount: 1_000 }) as unknown,
    placeOf: (path) => {
      let node: unknown = document.contents;
      let offset = 0;
      for (const name of path) {
        const next = memberOf(node, name);
        if (next === undefined) break;
        node = next;
        offset = (node as { range?: [number] | null }).range?.[0] ?? offset;
      }
      return placeAt(offset);
    },
  };
}

function memberOf(node: unknown, name: string): unknown {
  if (isSeq(node)) return node.items[Number(name)] ?? undefined;
  if (!isMap(node)) return undefined;
  const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === name);
  return pair?.value ?? pair?.key;
}

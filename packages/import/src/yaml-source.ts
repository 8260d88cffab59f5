/** Parses YAML and keeps source positions. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { isNode, LineCounter, parseDocument, visit } from 'yaml';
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
      const nodes = path.map((_, i) => document.getIn(path.slice(0, i + 1), true));
      return placeAt(nodes.findLast(isNode)?.range?.[0] ?? 0);
    },
  };
}

/** A parsed YAML file with the source position of each value. */
import { isNode, isScalar, type Document, type LineCounter, type Node } from 'yaml';
import { findMember } from '../yaml/find-member.ts';
import type { Substituted } from './substituted.ts';
import type { Fault, SourcePosition } from './fault.ts';
import { fieldName, type Path } from './pointer.ts';

/** A variable or a file that a value lacks. It is a fault only if the value is needed. */
export interface Unresolved {
  readonly path: Path;
  readonly fault: Fault;
}

export class SourceDocument {
  readonly file: string;
  readonly value: unknown;
  readonly substituted: Substituted;
  readonly unresolved: readonly Unresolved[];
  readonly #document: Document;
  readonly #lines: LineCounter;

  constructor(
    file: string,
    document: Document,
    lines: LineCounter,
    value: unknown,
    substituted: Substituted,
    unresolved: readonly Unresolved[] = [],
  ) {
    this.file = file;
    this.#document = document;
    this.#lines = lines;
    this.value = value;
    this.substituted = substituted;
    this.unresolved = unresolved;
  }

  /** The position of the value at `path`, or of its parent if it is missing. */
  placeOf(path: Path): SourcePosition {
    return placeAt(this.file, this.#lines, this.#offsetOf(path, 'value'));
  }

  /** An error located at the value. */
  fault(path: Path, what: string): Fault {
    return { ...this.placeOf(path), field: fieldName(path), what };
  }

  /** An error located at the key. */
  keyFault(path: Path, what: string): Fault {
    const offset = this.#offsetOf(path, 'key');
    return { ...placeAt(this.file, this.#lines, offset), field: fieldName(path), what };
  }

  /** Whether the value of this top-level key is an anchor. */
  hasAnchor(key: string): boolean {
    const node = findMember(this.#document.contents, key)?.value;
    return isNode(node) && node.anchor !== undefined;
  }

  #offsetOf(path: Path, wanted: 'key' | 'value'): number {
    let node: unknown = this.#document.contents;
    let offset = offsetOfNode(node) ?? 0;
    for (const [i, name] of path.entries()) {
      const step = findMember(node, name);
      if (step === undefined) return offset;
      const isLast = i === path.length - 1;
      const keyOffset = offsetOfNode(step.key) ?? offset;
      offset = isLast && wanted === 'key' ? keyOffset : (offsetOfNode(step.value) ?? keyOffset);
      node = step.value;
    }
    return offset;
  }
}

/** Undefined for a value that has no text: `name:` with nothing after it. */
export function offsetOfNode(node: unknown): number | undefined {
  const range = (node as Node | null | undefined)?.range;
  if (range === null || range === undefined) return undefined;
  const isEmpty = isScalar(node) && node.value === null && range[0] === range[1];
  return isEmpty ? undefined : range[0];
}

export function placeAt(file: string, lines: LineCounter, offset: number): SourcePosition {
  const { line, col } = lines.linePos(offset);
  return { file, line: Math.max(1, line), column: Math.max(1, col) };
}

/** Parses YAML into a document, or returns all its syntax errors. */
import { parseYaml } from '../yaml/parse-yaml.ts';
import { causeIn } from '@trustmonitor/protocol';
import { LineCounter, isScalar, visit, type Document, type YAMLError } from 'yaml';
import { SourceDocument, offsetOfNode, placeAt } from './document.ts';
import { substituteEnvironment } from './environment.ts';
import type { Fault, FaultAtOffset } from './fault.ts';
import type { Host } from './host.ts';
import { findInvisible } from './invisible.ts';
import { readPageFiles } from './page-files.ts';
import { fieldName, pathOf } from './pointer.ts';
import { coerceTypes } from './types-wanted.ts';
import { publishedSchema } from './published-schema.ts';
import { readSchemaFiles } from './schema-files.ts';
import { resolveAnchors } from './resolve-anchors.ts';
import { dropOtherSections } from './select-monitors.ts';

export function parseSource(
  file: string,
  text: string,
  host: Host,
): SourceDocument | readonly Fault[] {
  const lines = new LineCounter();
  const whole = (what: string): Fault[] => [{ file, line: 1, column: 1, field: '', what }];
  const [document, second] = parseYaml(text, lines, { stringKeys: true });
  if (document === undefined) return whole('is empty');
  const faults = findSyntaxFaults(file, text, lines, document);
  if (faults.length > 0) return faults;
  if (document.contents === null) return whole('is empty');
  if (second !== undefined) {
    const place = placeAt(file, lines, second.range[0]);
    return [{ ...place, field: '', what: 'a second YAML document; write one per file' }];
  }
  const locate = ({ offset, path, what }: FaultAtOffset): Fault => ({
    ...placeAt(file, lines, offset),
    field: fieldName(path),
    what,
  });
  const wrong = resolveAnchors(document);
  if (wrong.length > 0) return wrong.map(locate);
  if (host.select !== undefined) dropOtherSections(document);
  const invisible = findInvisible(document, publishedSchema);
  if (invisible.length > 0) return invisible.map(locate);
  const { faults: unset, ...substituted } = substituteEnvironment(document, host);
  coerceTypes(document, publishedSchema);
  // A logo whose variable is unset has no path to read.
  const logos = unset.length > 0 ? [] : readPageFiles(document, file, host.readFile);
  const lacking = [...unset, ...readSchemaFiles(document, file, host.readFile), ...logos];
  if (lacking.length > 0 && host.select === undefined) return lacking.map(locate);
  const unresolved = lacking.map((one) => ({ path: one.path, fault: locate(one) }));
  return new SourceDocument(file, document, lines, document.toJS(), substituted, unresolved);
}

/** Once the parser has lost the structure, it reports every further line of the file. */
const isAftermath = ({ message }: YAMLError): boolean => message.includes('token in YAML stream');

/** What to write instead, where an unquoted value has a character that means something to YAML. */
function adviceFor({ code, pos: [offset] }: YAMLError, text: string): string {
  if (text.startsWith('${', offset - 1)) {
    return "; inside { } or [ ], put a variable in quotes ('${NAME}'), or give the field its own line";
  }
  if (code === 'BAD_ALIAS' && text[offset] === '*') return "; put a pattern in quotes ('*')";
  if (code === 'TAG_RESOLVE_FAILED')
    return "; put a value that begins with ! in quotes ('!ap-south')";
  return code === 'BLOCK_AS_IMPLICIT_KEY'
    ? '; check the indentation, or quote a value with ": "'
    : '';
}

/** Every line may have a fault, so nothing here walks the document once for each. */
function findSyntaxFaults(
  file: string,
  text: string,
  lines: LineCounter,
  document: Document,
): Fault[] {
  // One mistake causes several parser errors; the first on each line is the real one.
  const byLine = new Map<number, YAMLError>();
  for (const error of [...document.errors, ...document.warnings]) {
    const { line } = placeAt(file, lines, error.pos[0]);
    if (!byLine.has(line) && (byLine.size === 0 || !isAftermath(error))) byLine.set(line, error);
  }
  if (byLine.size === 0) return [];
  const causes = findCauses(file, text, byLine.keys());
  if (causes.length > 0) return causes;
  const repeated = findRepeatedKeys(document, lines);
  return [...byLine.values()].map((error) => ({
    ...placeAt(file, lines, error.pos[0]),
    field: '',
    what:
      error.code === 'RESOURCE_EXHAUSTION'
        ? error.message
        : `not valid YAML: ${error.message.replace(/\.$/, '')}${adviceFor(error, text)}`,
    ...(error.code === 'DUPLICATE_KEY' && repeated.get(error.pos[0])),
  }));
}

type Repeated = Map<number, Pick<Fault, 'field' | 'what'>>;

/** By the offset of the repetition. */
function findRepeatedKeys(document: Document, lines: LineCounter): Repeated {
  const repeated: Repeated = new Map();
  visit(document, {
    Map(_key, map, ancestors) {
      const firsts = new Map<string, number>();
      for (const key of map.items.map((pair) => pair.key).filter(isScalar)) {
        const [name, offset] = [String(key.value), offsetOfNode(key) ?? 0];
        const first = firsts.get(name) ?? offset;
        firsts.set(name, first);
        if (first === offset) continue;
        const advice = name === '<<' ? '. To merge several, write "<<: [*one, *other]"' : '';
        const what = `is given twice; the first is in line ${lines.linePos(first).line}${advice}`;
        repeated.set(offset, { field: fieldName([...pathOf([...ancestors, map]), name]), what });
      }
    },
  });
  return repeated;
}

/** Reports each known cause once, at its first line. */
function findCauses(file: string, text: string, faulty: Iterable<number>): Fault[] {
  const lines = text.split('\n');
  const causes = new Map<string, { line: number; others: number }>();
  for (const line of faulty) {
    const what = causeIn(lines[line - 1] ?? '');
    if (what === null) continue;
    const known = causes.get(what);
    if (known === undefined) causes.set(what, { line, others: 0 });
    else known.others += 1;
  }
  return [...causes].map(([what, { line, others }]) => {
    const more = others === 0 ? '' : `; also in at least ${others} more lines`;
    return { file, line, column: 1, field: '', what: what + more };
  });
}

/** Parses YAML into a document, or returns all its syntax errors. */
import { expandAliases, type AliasFault } from '@trustmonitor/import/aliases';
import { causeIn } from '@trustmonitor/protocol';
import {
  LineCounter,
  isMap,
  isScalar,
  parseAllDocuments,
  visit,
  type Document,
  type YAMLError,
} from 'yaml';
import { SourceDocument, offsetOfNode, placeAt } from './document.ts';
import { substituteEnvironment, type Environment } from './environment.ts';
import type { Fault, FaultAtOffset } from './fault.ts';
import { findInvisible } from './invisible.ts';
import { readLogoFiles } from './logo-files.ts';
import { fieldName, pathOf, type Path } from './pointer.ts';
import { coerceTypes } from './types-wanted.ts';
import { publishedSchema } from './published-schema.ts';
import { readSchemaFiles } from './schema-files.ts';

export function parseSource(
  file: string,
  text: string,
  env: Environment,
  allowUnset = false,
): SourceDocument | readonly Fault[] {
  const lines = new LineCounter();
  const whole = (what: string): Fault[] => [{ file, line: 1, column: 1, field: '', what }];
  const documents = parseAllDocuments(text, {
    lineCounter: lines,
    prettyErrors: false,
    stringKeys: true,
  });
  const [document, second] = 'empty' in documents ? [] : documents;
  if (document === undefined || document.contents === null) return whole('is empty');
  const faults = [...document.errors, ...document.warnings]
    .filter((error, i) => i === 0 || !isAftermath(error))
    .map((error) => yamlFault(file, text, lines, document, error));
  if (faults.length > 0) return causesOf(faults, text) ?? firstPerLine(faults);
  if (second !== undefined) {
    const place = placeAt(file, lines, second.range[0]);
    return [{ ...place, field: '', what: 'a second YAML document; write one per file' }];
  }
  const locate = ({ offset, what }: FaultAtOffset): Fault => ({
    ...placeAt(file, lines, offset),
    field: fieldName(pathAt(document, offset)),
    what,
  });
  const invisible = findInvisible(document);
  if (invisible.length > 0) return invisible.map(locate);
  const { faults: unset, ...substituted } = substituteEnvironment(document, env, allowUnset);
  coerceTypes(document, publishedSchema);
  // A logo whose variable is unset has no path to read.
  const logos = unset.length > 0 ? [] : readLogoFiles(document, file);
  const unresolved = [...unset, ...readSchemaFiles(document, file), ...logos];
  if (unresolved.length > 0) return unresolved.map(locate);
  const wrong = expandAliases(document);
  if (wrong.length > 0) return aliasFaults(file, lines, document, wrong);
  return new SourceDocument(file, document, lines, document.toJS() as unknown, substituted);
}

/** Once the parser has lost the structure, it reports every further line of the file. */
const isAftermath = ({ message }: YAMLError): boolean => message.includes('token in YAML stream');

/** What to write instead, where an unquoted value has a character that means something to YAML. */
function adviceFor({ code, pos: [offset] }: YAMLError, text: string): string {
  if (text.startsWith('${', offset - 1)) {
    return "; inside { } or [ ], put a variable in quotes ('${NAME}'), or give the field its own line";
  }
  if (code === 'BAD_ALIAS' && text[offset] === '*') return "; put a pattern in quotes ('*')";
  return code === 'BLOCK_AS_IMPLICIT_KEY'
    ? '; check the indentation, or quote a value with ": "'
    : '';
}

function yamlFault(
  file: string,
  text: string,
  lines: LineCounter,
  document: Document,
  error: YAMLError,
): Fault {
  const place = placeAt(file, lines, error.pos[0]);
  if (error.code !== 'DUPLICATE_KEY') {
    const what = `not valid YAML: ${error.message.replace(/\.$/, '')}${adviceFor(error, text)}`;
    return { ...place, field: '', what };
  }
  const { path, first } = duplicateAt(document, error.pos[0]);
  const line = lines.linePos(first).line;
  return { ...place, field: fieldName(path), what: `is given twice; the first is in line ${line}` };
}

/** The path of the key at `offset`, and the position of its earlier duplicate. */
function duplicateAt(document: Document, offset: number): { path: string[]; first: number } {
  let found = { path: [] as string[], first: offset };
  visit(document, {
    Pair(_index, pair, ancestors) {
      if (!isScalar(pair.key) || pair.key.range?.[0] !== offset) return undefined;
      const name = String(pair.key.value);
      const map = ancestors.at(-1);
      const twin = isMap(map)
        ? map.items.find(({ key }) => isScalar(key) && String(key.value) === name)
        : undefined;
      found = {
        path: [...pathOf(ancestors), name],
        first: offsetOfNode(twin?.key) ?? offset,
      };
      return visit.BREAK;
    },
  });
  return found;
}

function pathAt(document: Document, offset: number): Path {
  let path: Path = [];
  visit(document, {
    Scalar(key, node, ancestors) {
      if (key === 'key' || node.range?.[0] !== offset) return undefined;
      path = pathOf([...ancestors, node]);
      return visit.BREAK;
    },
  });
  return path;
}

function aliasFaults(
  file: string,
  lines: LineCounter,
  document: Document,
  wrong: readonly AliasFault[],
): Fault[] {
  const left = new Map(wrong.map(({ alias, what }) => [alias, what]));
  const faults: Fault[] = [];
  visit(document, {
    Alias(_key, alias, ancestors) {
      const what = left.get(alias);
      if (what === undefined) return undefined;
      const field = fieldName(pathOf([...ancestors, alias]));
      faults.push({ ...placeAt(file, lines, offsetOfNode(alias) ?? 0), field, what });
      left.delete(alias);
      return left.size === 0 ? visit.BREAK : undefined;
    },
  });
  return faults;
}

/** Reports each known cause once, at its first line; null if none is recognised. */
function causesOf(faults: readonly Fault[], text: string): Fault[] | null {
  const lines = text.split('\n');
  const causes = new Map<string, Fault[]>();
  for (const fault of firstPerLine(faults)) {
    const what = causeIn(lines[fault.line - 1] ?? '');
    if (what !== null)
      causes.set(what, [...(causes.get(what) ?? []), { ...fault, field: '', what }]);
  }
  if (causes.size === 0) return null;
  return [...causes.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const more = others.length === 0 ? '' : `; also in ${others.length} more lines`;
    return [{ ...first, column: 1, what: first.what + more }];
  });
}

/** One mistake causes several parser errors; the first on each line is the real one. */
function firstPerLine(faults: readonly Fault[]): Fault[] {
  return faults.filter(({ line }, i) => faults.findIndex((other) => other.line === line) === i);
}

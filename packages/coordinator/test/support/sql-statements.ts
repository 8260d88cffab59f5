/**
 * Finds the SQL of every `query` and `hasRows` call in the coordinator's source, without running its modules. An
 * interpolated name is evaluated from its declaration. A loop's variable takes each of its values,
 * and a parameter those of each call in the same file.
 */
import * as evidence from '@trustmonitor/evidence';
import * as protocol from '@trustmonitor/protocol';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import ts from 'typescript';

const SOURCE = fileURLToPath(new URL('../../src/', import.meta.url));

const PACKAGES: Readonly<Record<string, unknown>> = { ...evidence, ...protocol };

/** PREPARE takes no other statements. */
const NOT_PREPARABLE =
  /^[`']?(?:alter|analyze|begin|commit|create|drop|listen|lock|reset|rollback|savepoint|release|set|show|truncate|vacuum|declare|fetch|close)\b/;

export type Given = Readonly<Record<string, string>>;

export interface Statement {
  /** File and line. */
  readonly place: string;
  /** File and function. */
  readonly name: string;
  /** The source of its options, or nothing. */
  readonly options: string;
  /** The type of its rows, if it states one. */
  readonly row?: ts.TypeNode | undefined;
  /** Every form of its text. `given`: for other parameters, an expression that lists their values. */
  texts(given: Given): string[];
}

export function findStatements(): Statement[] {
  const files = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => join(SOURCE, name))
    .filter((path) => /\.query\b|\bhasRows\(/.test(readFileSync(path, 'utf8')));
  return files
    .flatMap((path) => [
      ...callsIn(parse(path), isQuery).flatMap((call) => call.arguments.slice(0, 1)),
      ...callsIn(parse(path), isHasRows).flatMap((call) => call.arguments.slice(1, 2)),
    ])
    .map(statementOf);
}

const parsed = new Map<string, ts.SourceFile>();

export function parse(path: string): ts.SourceFile {
  const file =
    parsed.get(path) ??
    ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
  parsed.set(path, file);
  return file;
}

function callsIn(
  node: ts.Node,
  isWanted: (call: ts.CallExpression) => boolean,
  found: ts.CallExpression[] = [],
): ts.CallExpression[] {
  if (ts.isCallExpression(node) && isWanted(node)) found.push(node);
  ts.forEachChild(node, (child) => void callsIn(child, isWanted, found));
  return found;
}

const isQuery = ({ expression }: ts.CallExpression): boolean =>
  ts.isPropertyAccessExpression(expression) && expression.name.text === 'query';

const isHasRows = ({ expression }: ts.CallExpression): boolean =>
  ts.isIdentifier(expression) && expression.text === 'hasRows';

function statementOf(sql: ts.Expression): Statement {
  const source = sql.getSourceFile();
  const file = relative(SOURCE, source.fileName);
  const { line } = source.getLineAndCharacterOfPosition(sql.getStart());
  const { arguments: all, typeArguments } = sql.parent as ts.CallExpression;
  const within = ts.findAncestor(sql, ts.isFunctionDeclaration);
  return {
    place: `${file}:${line + 1}`,
    name: `${file} ${within?.name?.text ?? ''}`.trim(),
    options: all[all.indexOf(sql) + 2]?.getText() ?? '',
    row: typeArguments?.[0],
    texts: (given) =>
      NOT_PREPARABLE.test(sql.getText())
        ? []
        : textsOf(sql, given, new Map()).filter((text) => !NOT_PREPARABLE.test(text)),
  };
}

interface Way {
  readonly given: Given;
  /** The option taken at each loop, call or given parameter. */
  readonly taken: ReadonlyMap<unknown, number>;
}

/** Thrown where a value has several options, so that each is tried. */
class Fork extends Error {
  readonly at: unknown;
  readonly count: number;

  constructor(at: unknown, count: number) {
    super('fork');
    this.at = at;
    this.count = count;
  }
}

function choose<T>(at: unknown, options: readonly T[], { taken }: Way): T {
  const index = taken.get(at);
  if (index === undefined) throw new Fork(at, options.length);
  return options[index] as T;
}

function textsOf(sql: ts.Expression, given: Given, taken: Way['taken']): string[] {
  try {
    return [
      ts.isStringLiteralLike(sql)
        ? sql.text
        : (evaluate(sql.getText(), sql, { given, taken }) as string),
    ];
  } catch (error) {
    if (!(error instanceof Fork)) throw error;
    return Array.from({ length: error.count }, (_, i) =>
      textsOf(sql, given, new Map([...taken, [error.at, i]])),
    ).flat();
  }
}

const compiled = new Map<string, (scope: object) => unknown>();

/** Evaluates the code as if it stood at `at`. */
function evaluate(code: string, at: ts.Node, way: Way): unknown {
  if (!compiled.has(code)) {
    const plain = ts.transpile(`(${code})`, { target: ts.ScriptTarget.ES2023 });
    const body = `with (scope) { return ${plain.replace('"use strict";', '').trim()} }`;
    compiled.set(code, compileFunction(body, ['scope']) as (scope: object) => unknown);
  }
  const scope = new Proxy(
    {},
    {
      has: (_, name) => !(name in globalThis),
      get: (_, name) => (typeof name === 'string' ? valueOf(name, at, way) : undefined),
    },
  );
  return compiled.get(code)?.(scope);
}

type Found = { readonly value: unknown } | null;

function valueOf(name: string, at: ts.Node, way: Way): unknown {
  const listed = way.given[name];
  if (listed !== undefined) return choose(name, evaluate(listed, at, way) as unknown[], way);
  let found: Found = null;
  ts.findAncestor(at, (node) => (found = boundBy(node, name, way)) !== null);
  if ((found as Found) === null) throw new Error(`depends on ${name}`);
  return (found as Found)?.value;
}

function boundBy(node: ts.Node, name: string, way: Way): Found {
  if (ts.isBlock(node) || ts.isSourceFile(node)) {
    return node.statements.reduce<Found>((found, one) => found ?? declaredBy(one, name, way), null);
  }
  if (ts.isForOfStatement(node) && ts.isVariableDeclarationList(node.initializer)) {
    const all = () => evaluate(`[...${node.expression.getText()}]`, node.parent, way) as unknown[];
    return picked(node.initializer.declarations, name, () => choose(node, all(), way));
  }
  if (!ts.isFunctionDeclaration(node)) return null;
  return picked(node.parameters, name, (_parameter, i) => {
    const calls = callsIn(
      node.getSourceFile(),
      ({ expression }) => expression.getText() === node.name?.text,
    );
    if (calls.length === 0) throw new Error(`depends on ${name}`);
    const call = choose(node, calls, way);
    return evaluate(call.arguments[i]?.getText() ?? 'undefined', call, way);
  });
}

/** The value of the name in the first declaration that binds it, also by destructuring. */
function picked<T extends ts.VariableDeclaration | ts.ParameterDeclaration>(
  declarations: readonly T[],
  name: string,
  whole: (declaration: T, index: number) => unknown,
): Found {
  const declaration = declarations.find((one) => one.name.getText().split(/\W+/).includes(name));
  if (declaration === undefined) return null;
  const pick = compileFunction(
    `const ${declaration.name.getText()} = arguments[0]; return ${name};`,
  );
  return {
    value: (pick as (value: unknown) => unknown)(
      whole(declaration, declarations.indexOf(declaration)),
    ),
  };
}

function declaredBy(statement: ts.Statement, name: string, way: Way): Found {
  if (ts.isFunctionDeclaration(statement) && statement.name?.text === name) {
    return { value: evaluate(statement.getText().replace(/^export /, ''), statement.parent, way) };
  }
  if (ts.isVariableStatement(statement)) {
    return picked(statement.declarationList.declarations, name, ({ initializer }) =>
      evaluate(initializer?.getText() ?? 'undefined', statement, way),
    );
  }
  if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) return null;
  const bindings = ts.isImportDeclaration(statement)
    ? statement.importClause?.namedBindings
    : statement.exportClause;
  if (!bindings || !('elements' in bindings) || !statement.moduleSpecifier) return null;
  if (!bindings.elements.some((element) => element.name.text === name)) return null;
  const path = (statement.moduleSpecifier as ts.StringLiteral).text;
  if (!path.startsWith('.')) return name in PACKAGES ? { value: PACKAGES[name] } : null;
  return {
    value: valueOf(name, parse(join(dirname(statement.getSourceFile().fileName), path)), way),
  };
}

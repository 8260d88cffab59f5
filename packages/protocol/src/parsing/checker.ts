/** Whether a value fits a schema. Only what is checked often is compiled. */
import type { Static, TSchema } from 'typebox';
import { Build, Check, type EvaluateResult } from 'typebox/schema';
import { isObject } from '../values/objects.ts';

/**
 * A schema is interpreted this many times before it is compiled. Compiling takes 5 to 20 ms in a fresh process and an
 * interpreted check 10 to 100 us, so only long-running processes compile.
 */
const INTERPRETED_CHECKS = 64;

/** Our pages forbid `eval`, and a browser logs even the attempt as an error. */
const IS_PAGE = 'document' in globalThis;

/** The subset of JSON Schema that leads to other schemas. */
interface Node {
  readonly anyOf?: readonly Node[];
  readonly const?: unknown;
  readonly items?: Node;
  readonly properties?: Readonly<Record<string, Node>>;
}

const branches = new WeakMap<Node, TSchema>();

export function checkerOf<S extends TSchema>(schema: S): (value: unknown) => value is Static<S> {
  let interpreted = 0;
  let compiled: EvaluateResult | undefined;
  return (value): value is Static<S> => {
    if (IS_PAGE || (compiled === undefined && interpreted < INTERPRETED_CHECKS)) {
      interpreted += 1;
      return Check(schema, value);
    }
    compiled ??= compile(schema);
    return compiled.Check(value);
  };
}

function compile(schema: TSchema): EvaluateResult {
  const compiled = Build(withBranchesApart(schema)).Evaluate();
  // Until the code is read, V8 keeps it as its fragments.
  compiled.Code().trim();
  // TypeBox keeps those of its last build.
  Build(true);
  return compiled;
}

/** The code for all check types takes megabytes, and most networks use a few. */
function withBranchesApart(schema: Node): TSchema {
  const { anyOf, items, properties } = schema;
  if (!anyOf && !items && !properties) return schema;
  const fields = Object.entries(properties ?? {}).map(
    ([name, field]) => [name, withBranchesApart(field)] as const,
  );
  // A spread would drop TypeBox's hidden keywords.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(schema));
  return Object.assign(
    copy,
    anyOf && { anyOf: anyOf.map(branchApart) },
    items && { items: withBranchesApart(items) },
    properties && { properties: Object.fromEntries(fields) },
  );
}

/** A branch with a constant `type` gets one checker for all schemas, which never sees the other types. */
function branchApart(branch: Node): TSchema {
  const type = branch.properties?.['type']?.const;
  if (typeof type !== 'string') return withBranchesApart(branch);
  const fits = checkerOf(branch);
  const check = (value: unknown): boolean =>
    (!isObject(value) || (value['type'] ?? type) === type) && fits(value);
  const apart = branches.get(branch) ?? { '~refine': [{ check, error: () => '' }] };
  branches.set(branch, apart);
  return apart;
}

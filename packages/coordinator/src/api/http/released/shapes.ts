/** The structure of a release's API, and the part of a value that fits it. */
import { failureClassV1 } from '@trustmonitor/protocol';

/** An index into `ApiShapes.shapes`. */
export type Reference = number;

/** A JSON schema without its limits and descriptions. An empty shape fits anything. */
export interface Shape {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Reference[];
  readonly items?: Reference;
  readonly fields?: Readonly<Record<string, Reference>>;
  readonly required?: readonly string[];
  /** The shape of fields that are not named. Absent where they are refused. */
  readonly others?: Reference;
}

export interface RouteShapes {
  readonly query: Reference;
  readonly body?: Reference;
  readonly answer?: Reference;
}

export interface ApiShapes {
  /** By method and path: `GET /v1/monitors/:id`. */
  readonly routes: Readonly<Record<string, RouteShapes>>;
  readonly shapes: readonly Shape[];
}

/**
 * The value without the fields and values that the shape lacks; undefined if nothing of it fits.
 * What does not fit is left out of the nearest list or optional field, or becomes null.
 */
export function knownPart(value: unknown, at: Reference, shapes: readonly Shape[]): unknown {
  const shape = shapes[at] ?? {};
  if (shape.anyOf !== undefined) return bestFitting(value, shape.anyOf, shapes);
  if (shape.enum !== undefined) return knownValue(value, shape.enum);
  if (shape.type === undefined) return value;
  if (shape.type !== typeOf(value)) return undefined;
  if (Array.isArray(value)) {
    const { items = -1 } = shape;
    return value.map((item) => knownPart(item, items, shapes)).filter((item) => item !== undefined);
  }
  return shape.type === 'object' ? knownFields(value as object, shape, shapes) : value;
}

function bestFitting(value: unknown, branches: readonly Reference[], shapes: readonly Shape[]) {
  let best: unknown;
  for (const branch of branches) {
    const part = knownPart(value, branch, shapes);
    if (part !== undefined && (best === undefined || sizeOf(part) > sizeOf(best))) best = part;
  }
  if (best !== undefined) return best;
  return branches.some((branch) => shapes[branch]?.type === 'null') ? null : undefined;
}

const sizeOf = (value: unknown): number => JSON.stringify(value).length;

function knownValue(value: unknown, known: readonly unknown[]): unknown {
  if (known.includes(value)) return value;
  // Later formats of a result keep every field of the first.
  if (typeof value === 'number' && known.length === 1 && known[0] === 1) return 1;
  const isFailureClass = typeof value === 'string' && known.includes('dns_nxdomain');
  return isFailureClass ? failureClassV1(value) : undefined;
}

function knownFields(value: object, shape: Shape, shapes: readonly Shape[]): unknown {
  const { fields = {}, others, required = [] } = shape;
  const known = Object.fromEntries(
    Object.entries(value).flatMap(([name, member]) => {
      const at = Object.hasOwn(fields, name) ? fields[name] : others;
      const part = at === undefined ? undefined : knownPart(member, at, shapes);
      return part === undefined ? [] : [[name, part] as const];
    }),
  );
  return required.every((name) => Object.hasOwn(known, name)) ? known : undefined;
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Parses the API's answers. A newer server may send fields and values that this build does not know. */
import { parserOf } from '@trustmonitor/protocol';

interface Branch {
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Branch | undefined>>;
}

/** What this build knows must still be there, with its type. Throws `message.malformed`. */
export const answerParser: typeof parserOf = (schema) =>
  parserOf(opened(schema) as typeof schema, 'message.malformed');

/** Schemas share most of their parts. */
const known = new WeakMap<object, unknown>();

function opened(schema: unknown): unknown {
  if (typeof schema !== 'object' || schema === null) return schema;
  if (!known.has(schema))
    known.set(schema, Array.isArray(schema) ? schema.map(opened) : open(schema));
  return known.get(schema);
}

function open(schema: object): object {
  const result: Record<string, unknown> = {};
  for (const keyword of Object.keys(schema)) {
    const value = (schema as Record<string, unknown>)[keyword];
    if (keyword === 'additionalProperties' && value === false) continue;
    if (!Array.isArray(value)) result[keyword] = opened(value);
    else if (keyword === 'enum' && value.every((one) => typeof one === 'string'))
      result['type'] = 'string';
    else {
      const later = keyword === 'anyOf' ? laterBranches(value as Branch[]) : [];
      result[keyword] = [...value.map(opened), ...later];
    }
  }
  return result;
}

/** For a union whose members are told apart by `type` or `kind`: a member with any other name. */
function laterBranches(branches: readonly Branch[]): unknown[] {
  return ['type', 'kind'].flatMap((tag) => {
    const names = branches.map((branch) => branch.properties?.[tag]?.const);
    if (names.includes(undefined)) return [];
    return [{ type: 'object', required: [tag], properties: { [tag]: { not: { enum: names } } } }];
  });
}

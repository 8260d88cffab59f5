/** Parses the API's answers. A newer server may send fields and values that this build does not know. */
import { parserOf } from '@trustmonitor/protocol';

interface Branch {
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Branch | undefined>>;
}

/** What this build knows must still be there, with its type. Throws `message.malformed`. */
export const answerParser: typeof parserOf = (schema) =>
  parserOf(opened(schema) as typeof schema, 'message.malformed');

function opened(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(opened);
  if (typeof schema !== 'object' || schema === null) return schema;
  const keywords = Object.entries(schema as Record<string, unknown>);
  return Object.fromEntries(
    keywords.flatMap(([keyword, value]): [string, unknown][] => {
      if (keyword === 'additionalProperties' && value === false) return [];
      if (!Array.isArray(value)) return [[keyword, opened(value)]];
      if (keyword === 'enum' && value.every((one) => typeof one === 'string')) {
        return [['type', 'string']];
      }
      const later = keyword === 'anyOf' ? laterBranches(value as Branch[]) : [];
      return [[keyword, [...value.map(opened), ...later]]];
    }),
  );
}

/** For a union whose members are told apart by `type` or `kind`: a member with any other name. */
function laterBranches(branches: readonly Branch[]): unknown[] {
  return ['type', 'kind'].flatMap((tag) => {
    const known = branches.map((branch) => branch.properties?.[tag]?.const);
    if (known.includes(undefined)) return [];
    return [{ type: 'object', required: [tag], properties: { [tag]: { not: { enum: known } } } }];
  });
}

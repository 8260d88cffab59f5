/** The parts of the OpenAPI document that tests read. */
import type { TSchema } from 'typebox';
import type { ApiClient } from './api-client.ts';

export interface Operation {
  readonly operationId: string;
  readonly summary?: string;
  readonly tags?: readonly string[];
  readonly security?: readonly unknown[];
  readonly parameters?: readonly { in: string; name: string; schema: TSchema }[];
  readonly requestBody?: { content: Record<string, { schema: TSchema; example?: object }> };
  readonly responses: Record<
    string,
    { description?: string; content?: Record<string, { schema: TSchema }> }
  >;
}

export interface Document {
  readonly openapi: string;
  readonly info: { title: string; version: string };
  readonly paths: Record<string, Record<string, Operation>>;
}

/** The document with all references resolved. */
export async function readDocument<T = Document>(api: ApiClient): Promise<T> {
  const document = await api.get<Record<string, unknown>>('/openapi.json');
  const resolved = new Map<unknown, unknown>();
  const resolve = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(resolve);
    if (typeof value !== 'object' || value === null) return value;
    if ('$ref' in value) {
      if (!resolved.has(value.$ref))
        resolved.set(value.$ref, resolve(named(document, String(value.$ref))));
      return resolved.get(value.$ref);
    }
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, resolve(member)]));
  };
  return resolve(document) as T;
}

function named(document: unknown, reference: string): unknown {
  const parts = reference.replace('#/', '').split('/');
  const found = parts.reduce<unknown>((at, key) => (at as Record<string, unknown>)[key], document);
  if (found === undefined) throw new Error(`${reference} names nothing`);
  return found;
}

/** The paths of what follows the contract of resources. `list` is null where there is only one. */
export const listResources = ({ paths }: Document) =>
  Object.keys(paths)
    .filter((path) => paths[path]!['put']?.parameters?.some(({ name }) => name === 'dryRun'))
    .map((one) => ({ one, list: one.endsWith('/{id}') ? one.replace('/{id}', '') : null }));

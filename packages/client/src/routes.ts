/** Typed addresses of the API, for programs that bring their own transport. */
import type { paths } from './openapi.ts';

export type Method = 'get' | 'post' | 'put' | 'patch' | 'delete';
export type Path = keyof paths;

/** The paths that have an operation of this method. */
export type PathWith<M extends Method> = {
  [P in Path]: paths[P] extends Record<M, object> ? P : never;
}[Path];

type Operation<P extends Path, M extends Method> = NonNullable<paths[P][M]>;
type JsonIn<T> = T extends { content: { 'application/json': infer Json } } ? Json : null;

/** What an operation answers when it succeeds. Null if it has no JSON body. */
export type Answer<P extends Path, M extends Method = 'get'> =
  Operation<P, M> extends { responses: infer Responses }
    ? JsonIn<Responses[keyof Responses & (200 | 201 | 202 | 204)]>
    : never;

/** An entry of a list that comes in pages. */
export type Entry<P extends Path> = Answer<P> extends { data: (infer One)[] } ? One : never;

/** The paths of lists that come in pages. */
export type ListPath = {
  [P in PathWith<'get'>]: Answer<P> extends { nextCursor: string | null } ? P : never;
}[PathWith<'get'>];

/** JSON as a program holds it: read-only, and with undefined for fields that are not sent. */
type Sent<T> = T extends readonly (infer Item)[]
  ? readonly Sent<Item>[]
  : T extends object
    ? { readonly [Key in keyof T]: Sent<T[Key]> | (undefined extends T[Key] ? undefined : never) }
    : T;

type BodyOf<O> = O extends { requestBody?: infer Body } ? Body : never;

/** Undefined if the operation takes none. */
export type RequestBody<P extends Path, M extends Method> = [
  NonNullable<BodyOf<Operation<P, M>>>,
] extends [never]
  ? undefined
  : | Sent<JsonIn<NonNullable<BodyOf<Operation<P, M>>>>>
    | (Operation<P, M> extends { requestBody: unknown } ? never : undefined);

type NamesIn<P> = P extends `${string}{${infer Name}}${infer Rest}` ? Name | NamesIn<Rest> : never;

type QueryIn<O> = O extends { parameters: { query?: infer Q } } ? NonNullable<Q> : never;
type SentQuery<Q> = [Q] extends [never] ? unknown : Sent<Q>;

/** The query parameters of a path's GET; without one, those of its other methods. */
export type QueryOf<P extends Path> = paths[P] extends { get: infer Get }
  ? SentQuery<QueryIn<Get>>
  : SentQuery<QueryIn<paths[P][Method]>>;

type QueryValue = string | number | boolean | string[] | undefined;

declare const PATH: unique symbol;

/** An address that `route` has made. */
export type Route<P extends Path> = string & { readonly [PATH]: P };

/** An address of a path. One without parameters can be written as it is. */
export type Address<P extends Path> = Route<P> | (P & Exclude<Path, `${string}{${string}`>);

/**
 * Fills in a path's parameters, and appends the others as its query, unless they are undefined:
 * `route('/v1/monitors/{id}/rounds', { id: 'shop', limit: 5 })`. Each value stays one segment.
 */
export function route<P extends Path>(
  path: P,
  parameters: Readonly<Record<NamesIn<P>, string | number>> & QueryOf<P>,
): Route<P> {
  const given = new Map(Object.entries(parameters as Record<string, QueryValue>));
  const filled = path.replace(/\{(\w+)\}/g, (_whole, name: string) => {
    const value = String(given.get(name));
    given.delete(name);
    return encodeURIComponent(value);
  });
  const query = new URLSearchParams();
  appendQuery(query, given);
  return (query.size === 0 ? filled : `${filled}?${query.toString()}`) as Route<P>;
}

/** A list repeats its name, and undefined is left out. */
export function appendQuery(query: URLSearchParams, given: Iterable<[string, QueryValue]>): void {
  for (const [name, value] of given) {
    for (const one of [value ?? []].flat()) query.append(name, String(one));
  }
}

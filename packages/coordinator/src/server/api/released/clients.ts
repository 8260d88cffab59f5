/**
 * The CLI of release 0.1.0 rejects responses with unknown fields, so it gets only the fields of
 * that release (`pages/answers-0.1.0.json`). It is recognised by its missing user agent.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { readFileSync } from 'node:fs';

const FILE = new URL('../../../pages/answers-0.1.0.json', import.meta.url);

/** 1 matches anything; from 2 on, an index into `shapes` plus 2. */
type Reference = number;

/** Fields by name. Special keys: `[]` list items, `*` record values, `?` variants by `type`. */
type Shape = Readonly<Record<string, Reference>>;

interface Answers {
  readonly routes: Readonly<Record<string, Reference>>;
  readonly shapes: readonly Shape[];
}

let answers: Answers | null = null;

const ACCEPTED = ['application/json, application/problem+json', 'application/x-ndjson'];

function isReleased({ headers }: FastifyRequest): boolean {
  return headers['user-agent'] === undefined && ACCEPTED.includes(headers.accept ?? '');
}

export function supportReleasedCli(app: FastifyInstance): void {
  app.addHook('preSerialization', (request, { statusCode }, payload, done) => {
    // Errors have the same form in all releases.
    done(null, statusCode >= 400 ? payload : asReleased(request, payload));
  });
}

/** The response without the fields that the client's release does not know. */
export function asReleased<T>(request: FastifyRequest, payload: T): T {
  if (!isReleased(request)) return payload;
  answers ??= JSON.parse(readFileSync(FILE, 'utf8')) as Answers;
  const route = `${request.method} ${request.routeOptions.url ?? ''}`;
  const known = reduced(payload, answers.routes[route] ?? 1, answers.shapes);
  return known === UNKNOWN ? payload : (known as T);
}

/** Marks a `type` that the release does not know, such as a newer monitor type. Lists omit it. */
const UNKNOWN = Symbol('unknown');

function reduced(value: unknown, reference: Reference, shapes: readonly Shape[]): unknown {
  const shape = shapes[reference - 2];
  if (shape === undefined || typeof value !== 'object' || value === null) return value;
  const of = (member: unknown, at: Reference = 1): unknown => reduced(member, at, shapes);
  if (Array.isArray(value)) {
    return value.map((member) => of(member, shape['[]'])).filter((member) => member !== UNKNOWN);
  }
  if (shape['?'] !== undefined) {
    const byType = shapes[shape['?'] - 2];
    const { type = '' } = value as { readonly type?: string };
    return byType !== undefined && !Object.hasOwn(byType, type)
      ? UNKNOWN
      : of(value, byType?.[type]);
  }
  const fields = Object.entries(value);
  if ('*' in shape) return Object.fromEntries(fields.map(([key, m]) => [key, of(m, shape['*'])]));
  const known = fields
    .filter(([key]) => key in shape)
    // Later formats keep every field of the first.
    .map(([key, member]) => [key, key === 'v' ? 1 : of(member, shape[key])] as const);
  return known.some(([, member]) => member === UNKNOWN) ? UNKNOWN : Object.fromEntries(known);
}

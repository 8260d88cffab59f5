/** The console's API client, authenticated only by the session cookie. */
import type { Problem } from '@trustmonitor/protocol';
import { readUpTo, type Page } from '../model/paged.ts';

/** An error response, with the server's message. */
export class ApiProblem extends Error {
  readonly status: number;
  readonly code: string;
  readonly hint: string | null;
  readonly fields: Problem['errors'];

  constructor(status: number, problem: Partial<Problem>) {
    super(problem.detail ?? `the server answered ${status}`);
    this.status = status;
    this.code = problem.code ?? 'unknown';
    this.hint = problem.hint ?? null;
    this.fields = problem.errors ?? [];
  }
}

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof ApiProblem && error.status === status;

export const monitorPath = (id: string): string => `/v1/monitors/${encodeURIComponent(id)}`;

/** The window event dispatched when the session has ended. */
export const SIGNED_OUT = 'console:signed-out';

export interface RequestOptions {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
}

/** Throws `ApiProblem` if the server refuses, and a plain error if it is unreachable. */
export async function send(
  method: string,
  path: string,
  sent: RequestOptions = {},
): Promise<Response> {
  const { body, headers, signal } = sent;
  const response = await fetch(path, {
    method,
    credentials: 'same-origin',
    headers: {
      'x-trustmonitor-console': '1',
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...headers,
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal }),
  }).catch((error: unknown) => {
    if (signal?.aborted === true) throw error;
    throw new Error('Can’t reach the server.', { cause: error });
  });
  if (response.ok) return response;
  if (response.status === 401 && path !== '/v1/session') {
    window.dispatchEvent(new Event(SIGNED_OUT));
  }
  throw new ApiProblem(response.status, await problemOf(response));
}

async function problemOf(response: Response): Promise<Partial<Problem>> {
  try {
    return (await response.json()) as Partial<Problem>;
  } catch {
    // A proxy's error page is not JSON.
    return {};
  }
}

/** Reads of a resource are serialised, so a dead connection would block them without this timeout. */
const READ_TIMEOUT_MS = 30_000;

/**
 * The response's JSON, unvalidated: the server has checked it against the schema of `T`, and the
 * schemas would double the bundle size.
 */
export async function get<T>(path: string, signal?: AbortSignal): Promise<T> {
  const limit = AbortSignal.timeout(READ_TIMEOUT_MS);
  const either = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  try {
    const response = await send('GET', path, { signal: either });
    return (await response.json()) as T;
  } catch (error) {
    if (!limit.aborted || signal?.aborted === true) throw error;
    throw new Error('Can’t reach the server.', { cause: error });
  }
}

export async function write<T>(
  method: 'POST' | 'PUT' | 'PATCH',
  path: string,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<T> {
  const response = await send(method, path, { body, headers });
  return (response.status === 204 ? null : await response.json()) as T;
}

export async function remove(path: string): Promise<void> {
  await send('DELETE', path);
}

export interface Versioned<T> {
  readonly value: T;
  readonly etag: string;
}

/** Loads a resource for editing. Save it with `putVersioned` to detect concurrent changes. */
export async function getVersioned<T>(path: string, signal?: AbortSignal): Promise<Versioned<T>> {
  const response = await send('GET', path, { signal });
  return { value: (await response.json()) as T, etag: response.headers.get('etag') ?? '*' };
}

/** Fails if the resource has changed since `etag` or, for null, if it exists. */
export async function putVersioned(
  path: string,
  body: unknown,
  etag: string | null,
): Promise<void> {
  await write('PUT', path, body, etag === null ? { 'if-none-match': '*' } : { 'if-match': etag });
}

/** All pages of a list, up to `max` entries. */
export async function getAll<T>(
  path: string,
  max: number,
  signal?: AbortSignal,
): Promise<readonly T[]> {
  const [list = '', query] = path.split('?');
  const filter = Object.fromEntries(new URLSearchParams(query));
  return (await readUpTo((page) => get<Page<T>>(page, signal), list, filter, max)).rows;
}

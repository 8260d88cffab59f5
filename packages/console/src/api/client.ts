/** The console's API client, authenticated only by the session cookie. */
import {
  FETCH_RETRIES,
  followRetryAfter,
  type Address,
  type Answer,
  type Entry,
  type ListPath,
  type PathWith,
  type RequestBody,
  type Path,
} from '@trustmonitor/client';
import {
  CONFIRM_GAPS,
  REFUSE_LOSSES,
  type Problem,
  ASK_FIRST,
  sendReviewed,
  type ActReview,
} from '@trustmonitor/protocol';
import { refusalWords } from '../model/field-words.ts';
import { readUpTo, type Page } from '../model/paged.ts';
import { Declined, askAbout } from './review-question.ts';
import { served } from '../base.ts';
import { noteServerTime } from '../model/server-time.ts';

/** An error response, with the server's message. */
export class ApiProblem extends Error {
  readonly status: number;
  readonly code: string;
  readonly hint: string | null;
  readonly fields: Problem['errors'];
  readonly review: ActReview | undefined;

  constructor(status: number, problem: Partial<Problem>, sent?: unknown) {
    const { message, hint, faults } = refusalWords(problem, sent);
    super(message || `the server answered ${status}`);
    this.status = status;
    this.code = problem.code ?? 'unknown';
    this.hint = hint || null;
    this.fields = faults;
    this.review = problem.review;
  }
}

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof ApiProblem && error.status === status;

/** The window event dispatched when the session has ended. */
export const SIGNED_OUT = 'console:signed-out';

export interface RequestOptions {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
}

/** How long a person waits for a busy server before the console says so. */
const PATIENCE_MS = 15_000;

/** The headers of an action that needs no question, such as Undo. It still asks before it opens a gap. */
export const CONFIRMED = { prefer: REFUSE_LOSSES };

/**
 * Throws `ApiProblem` if the server refuses, and a plain error if it is unreachable. A write that would
 * take something away asks first.
 */
export async function send(
  method: string,
  path: Address<Path>,
  sent: RequestOptions = {},
): Promise<Response> {
  if (method === 'GET') return sendOnce(method, path, sent);
  const sendWith = (headers: Readonly<Record<string, string>>) =>
    sendOnce(method, path, { ...sent, headers });
  return sendReviewed({
    request: () => sendWith({ prefer: ASK_FIRST, ...sent.headers }),
    findReview: (error) => {
      if (!(error instanceof ApiProblem)) return undefined;
      return error.code === 'gap.opened' ? describeGaps(error) : error.review;
    },
    agree: async (review, cause) => {
      if (await askAbout(review)) return;
      // A form that stays open says why.
      const isAct = cause instanceof ApiProblem && cause.review !== undefined;
      throw new (isAct ? Declined : Error)('Nothing was changed.', { cause });
    },
    confirm: () => sendWith({ ...sent.headers, prefer: CONFIRM_GAPS }),
  });
}

const describeGaps = ({ fields }: ApiProblem): ActReview => ({
  question: 'This change takes something away',
  action: 'Change anyway',
  consequences: fields.map(({ detail }) => `${detail}.`),
});

async function sendOnce(
  method: string,
  path: Address<Path>,
  sent: RequestOptions,
): Promise<Response> {
  const { body, headers, signal } = sent;
  const request: RequestInit = {
    method,
    credentials: 'same-origin',
    headers: {
      'x-trustmonitor-console': '1',
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...headers,
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal }),
  };
  const retries = { ...FETCH_RETRIES, patienceMs: PATIENCE_MS, signal };
  const answer = followRetryAfter(() => fetch(served(path), request), retries);
  const response = await answer.catch((error: unknown) => {
    if (signal?.aborted === true) throw error;
    throw new Error('Can’t reach the server.', { cause: error });
  });
  noteServerTime(response.headers);
  if (response.ok) return response;
  if (response.status === 401 && !/^\/v1\/session(?:\/|$)/.test(path)) {
    window.dispatchEvent(new Event(SIGNED_OUT));
  }
  throw new ApiProblem(response.status, await problemOf(response), body);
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
 * The response's JSON, typed by the API's document and unvalidated: the schemas would double the
 * bundle size.
 */
export function get<P extends PathWith<'get'>>(
  path: Address<P>,
  signal?: AbortSignal,
): Promise<Answer<P>> {
  return readJson(path, signal);
}

/** Null if there is none. The server then sends no error, which the browser would log. */
export function getOptional<P extends PathWith<'get'>>(
  path: Address<P>,
  signal?: AbortSignal,
): Promise<Answer<P> | null> {
  return readJson(path, signal, { 'x-trustmonitor-optional': '1' });
}

async function readJson<T>(path: Address<Path>, signal?: AbortSignal, headers = {}): Promise<T> {
  const limit = AbortSignal.timeout(READ_TIMEOUT_MS);
  const either = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  try {
    const response = await send('GET', path, { signal: either, headers });
    return (response.status === 204 ? null : await response.json()) as T;
  } catch (error) {
    if (!limit.aborted || signal?.aborted === true) throw error;
    throw new Error('Can’t reach the server.', { cause: error });
  }
}

/** A body as a person wrote it. The server validates it, and names the fields at fault. */
export class Unchecked {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

export async function write<M extends 'POST' | 'PUT' | 'PATCH', P extends PathWith<Lowercase<M>>>(
  method: M,
  path: Address<P>,
  body: RequestBody<P, Lowercase<M>> | Unchecked,
  headers: Readonly<Record<string, string>> = {},
): Promise<Answer<P, Lowercase<M>>> {
  const sent = body instanceof Unchecked ? body.value : body;
  const response = await send(method, path, { body: sent, headers });
  return (response.status === 204 ? null : await response.json()) as Answer<P, Lowercase<M>>;
}

export async function remove<P extends PathWith<'delete'>>(
  path: Address<P>,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> {
  await send('DELETE', path, { headers });
}

export interface Versioned<T> {
  readonly value: T;
  readonly etag: string;
}

/** Loads a resource for editing. Save it with `putVersioned` to detect concurrent changes. */
export async function getVersioned<P extends PathWith<'get'>>(
  path: Address<P>,
  signal?: AbortSignal,
): Promise<Versioned<Answer<P>>> {
  const response = await send('GET', path, { signal });
  return { value: (await response.json()) as Answer<P>, etag: response.headers.get('etag') ?? '*' };
}

/** Fails if the resource has changed since `etag` or, for null, if it exists. */
export async function putVersioned<P extends PathWith<'put'>>(
  path: Address<P>,
  body: unknown,
  etag: string | null,
): Promise<void> {
  const headers = etag === null ? { 'if-none-match': '*' } : { 'if-match': etag };
  await send('PUT', path, { body, headers });
}

/** The first `max` entries of a list, from as many pages as that takes. */
export function getUpTo<P extends ListPath>(
  path: Address<P>,
  max: number,
  signal?: AbortSignal,
): Promise<{ readonly rows: readonly Entry<P>[]; readonly hasMore: boolean }> {
  const [list = '', query] = path.split('?');
  const filter = Object.fromEntries(new URLSearchParams(query));
  // A page's address differs from the list's only in its query.
  const read = (page: string) => readJson<Page<Entry<P>>>(page as Address<P>, signal);
  return readUpTo(read, list, filter, max);
}

/** All pages of a list, up to `max` entries. */
export async function getAll<P extends ListPath>(
  path: Address<P>,
  max: number,
  signal?: AbortSignal,
): Promise<readonly Entry<P>[]> {
  return (await getUpTo(path, max, signal)).rows;
}

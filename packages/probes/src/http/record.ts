/** Records the parts of an HTTP response that go into the result. */
import {
  decodeAssertion,
  MAX_SHAPED_BYTES,
  type Assertion,
  type HttpCheck,
} from '@trustmonitor/protocol';
import { BoundedCache } from '../cache.ts';
import { excerpt } from '../failure.ts';
import type { Run } from '../run.ts';
import { withoutSecrets } from '../secrets.ts';
import type { Content, ContentCollector } from './content.ts';
import type { ResponseHead } from './response-head.ts';
import { headerNamesOf, isJsonType, jsonShapeOf } from './response-shape.ts';
import { tellingHeaders } from './turned-away.ts';

const MAX_HEADER_CHARS = 512;

/** By the body's digest and its type, which names the charset. Most bodies are the same as last time. */
const shapes = new BoundedCache<string | null>(5_000);
const MAX_CACHED_TYPE_CHARS = 100;

/** Headers that help to diagnose a failure and normally hold no secrets. */
const KEPT_HEADERS = [
  'age',
  'cache-control',
  'cache-status',
  'cf-cache-status',
  'content-encoding',
  'content-length',
  'content-type',
  'date',
  'etag',
  'last-modified',
  'retry-after',
  'server',
  'via',
  'x-cache',
  'x-cache-status',
  'x-request-id',
] as const;

/** The head of the latest response, with the headers above and those that are asserted on. */
export function recordHead(run: Run, assertions: readonly Assertion[], head: ResponseHead): void {
  run.seen.httpVersion = head.version;
  run.answer.status = run.seen.status = head.status;
  run.answer.headers = head.headers;
  run.seen.headers = {};
  for (const name of KEPT_HEADERS) keep(run, head, name);
  for (const name of tellingHeaders(head)) keep(run, head, name);
  for (const assertion of assertions.map(decodeAssertion)) {
    if ('name' in assertion) keep(run, head, assertion.name);
  }
}

/** Records the shape of the headers; `recordContent` adds that of the body. */
export function recordShape(run: Run, head: ResponseHead): void {
  run.seen.shape = { headers: headerNamesOf(asInHttp1(head)), json: null };
}

/** With the headers that frame a response in HTTP/1.1, so that a change of the version is no change of the shape. */
function asInHttp1({ version, headers }: ResponseHead): ResponseHead['headers'] {
  if (version !== '2') return headers;
  const framed = new Map(headers).set('connection', 'close');
  return headers.has('content-length') ? framed : framed.set('transfer-encoding', 'chunked');
}

function keep(run: Run, head: Pick<ResponseHead, 'headers'>, name: string): void {
  const value = head.headers.get(name);
  // Cookies are credentials, and are never recorded even on request.
  if (value === undefined || name === 'set-cookie') return;
  // Redact before truncating: a partial secret would not be recognised.
  run.seen.headers[name] = excerpt(withoutSecrets(value, run.sensitive), MAX_HEADER_CHARS);
}

/** Redacts the recorded headers again, after new secrets became known. */
export function recordHeadersAgain(run: Run): void {
  for (const name of Object.keys(run.seen.headers)) keep(run, run.answer, name);
}

/** Decompressing, hashing and parsing are the agent's work, and no latency. */
export async function recordContent(
  run: Run,
  collector: ContentCollector,
  capture: HttpCheck['http']['captureBody'],
): Promise<void> {
  const receivedAt = performance.now();
  const content = await collector.finish();
  run.answer.content = content.kept;
  run.answer.contentBytes = run.seen.bodyBytes = content.bytes;
  run.answer.contentSha256 = content.sha256;
  if (capture !== 'none') recordDigests(run, content);
  if (capture === 'excerpt') run.quotable = content.kept;
  run.exclude(receivedAt);
}

function recordDigests(run: Run, { sha256, kept }: Content): void {
  const { seen, answer } = run;
  seen.bodySha256 = sha256;
  if (seen.shape === undefined || sha256 === null) return;
  if (kept === null || kept.length > MAX_SHAPED_BYTES) return;
  const type = answer.headers.get('content-type') ?? '';
  if (!isJsonType(type)) return;
  const findShape = (): string | null => {
    const { json } = run.document;
    return json === null ? null : jsonShapeOf(json.value);
  };
  const isCached = type.length <= MAX_CACHED_TYPE_CHARS;
  const json = isCached ? shapes.get(sha256 + type, findShape) : findShape();
  seen.shape = { headers: seen.shape.headers, json };
}

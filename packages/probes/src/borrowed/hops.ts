/** An HTTP check, hop by hop, through something that makes single requests. */
import {
  decodeAssertion,
  type Assertion,
  type HttpCheck,
  type OwnView,
  type TlsSettings,
} from '@trustmonitor/protocol';
import { collectorFor } from '../checks/http.ts';
import { plainUrl } from '../http/past-caches.ts';
import { recordContent, recordHead } from '../http/record.ts';
import { Redirects } from '../http/redirects.ts';
import type { Hop } from '../http/request.ts';
import type { ResponseHead } from '../http/response-head.ts';
import { challengeIn } from '../http/turned-away.ts';
import type { Run } from '../run.ts';
import { cannotTell, requireOnly, type Sight } from './narrow.ts';

export interface HopAnswer {
  readonly head: ResponseHead;
  /** Passes on the decoded body, until `add` returns false. */
  read(add: (chunk: Buffer) => boolean): Promise<void>;
  /** `start`: the body was cut off. `garbled`: some of its bytes were replaced. */
  readonly body: 'whole' | 'start' | 'garbled';
}

/** Set or changed on the way, or by the other client's choice of encodings. */
const TRANSPORT_HEADERS =
  /^(?:server|connection|keep-alive|etag|vary|alt-svc|accept-ranges|content-length|(?:content|transfer)-encoding|cf-.*)$/;

const HTTP_FIELDS = [
  ...['method', 'headers', 'body', 'auth', 'version', 'followRedirects', 'maxRedirects'],
  ...['maxBodyBytes', 'ipFamily', 'tls', 'traceparent', 'captureBody', 'query', 'idempotent'],
  'onlyHttp1',
];

export function requirePlainHttp({ http }: HttpCheck): void {
  requireOnly(http, HTTP_FIELDS, 'http.');
  requirePlainTls(http.tls);
  if (http.version === '2') throw cannotTell('it cannot insist on HTTP/2');
  if (Object.keys(http.headers).some((name) => name.toLowerCase() === 'host')) {
    throw cannotTell('it cannot send a `host` header');
  }
}

function requirePlainTls(tls: TlsSettings): void {
  const given = Object.entries(tls).filter(([, value]) => value !== null);
  requireOnly(Object.fromEntries(given), ['verify'], 'http.tls.');
}

/** The request's headers, without those that the other client sets. */
export function headersToSend({ headers }: Hop): Record<string, string> {
  const isOwn = (name: string, value: string): boolean =>
    name === 'host' || (name === 'accept-encoding' && value !== 'identity');
  return Object.fromEntries([...headers].filter(([name, value]) => !isOwn(name, value)));
}

export async function followHops(
  run: Run,
  check: HttpCheck,
  own: OwnView,
  send: (hop: Hop) => Promise<HopAnswer>,
): Promise<Sight> {
  const redirects = new Redirects(run, check);
  for (;;) {
    const answer = await send(redirects.request);
    const { head, body } = answer;
    recordHead(run, check.assertions, head);
    const challenge = challengeIn(head, run.context);
    if (challenge !== null) throw challenge;
    if (redirects.follow(head)) continue;
    run.finalUrl = plainUrl(redirects.request.url);
    // The other client has decoded the body already.
    const headers = new Map([...head.headers].filter(([name]) => !name.endsWith('-encoding')));
    const collector = collectorFor(run, check, { ...head, headers });
    if (collector !== null) {
      await answer.read((chunk) => collector.add(chunk));
      await recordContent(run, collector, check.http.captureBody);
    }
    const brokeOff = own.status !== null && own.failure?.startsWith('read_') === true;
    return {
      sees: (assertion) => canSee(assertion, body, run),
      missed: body === 'start' && brokeOff ? 'the end of a long body' : undefined,
    };
  }
}

function canSee(signed: Assertion, body: HopAnswer['body'], run: Run): boolean {
  const assertion = decodeAssertion(signed);
  switch (assertion.subject) {
    case 'status':
    case 'url':
      return true;
    case 'header':
    case 'number':
      return !TRANSPORT_HEADERS.test(assertion.name);
    case 'body':
      if (body !== 'start') return body === 'whole';
      // What the start contains, the whole does too.
      return assertion.op.endsWith('contains') && run.document.text.includes(assertion.value);
    case 'json':
    case 'size':
    case 'sha256':
      return body === 'whole';
    default:
      return false;
  }
}

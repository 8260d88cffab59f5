/** `websocket`: the handshake (RFC 6455) by `ws` over our own connection, and one message. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { describeExcess, INPUT_LIMITS, type WebsocketCheck } from '@trustmonitor/protocol';
import { WebSocket } from 'ws';
import { matches } from '../engines.ts';
import { judgesContent } from '../assertions/evaluate-all.ts';
import { attempt } from '../attempt.ts';
import {
  closedFailure,
  codeOf,
  excerpt,
  isReadFailure,
  ProbeFailure,
  socketFailure,
  statusClass,
} from '../failure.ts';
import { ContentCollector } from '../http/content.ts';
import { addHeader } from '../http/response-head.ts';
import { MAX_HEAD_BYTES } from '../http/exchange.ts';
import { recordContent, recordHead } from '../http/record.ts';
import { connectTo } from '../net/connect.ts';
import { hostAndPort } from '../net/host-name.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { quoteSafely } from '../secrets.ts';
import { reveal, revealHeaders } from '../reveal.ts';

const MAX_MESSAGE_BYTES = INPUT_LIMITS['websocket-bytes'].value;
/** Give up after this many non-matching messages. */
const MAX_MESSAGES = INPUT_LIMITS['websocket-messages'].value;

export const probeWebsocket: Probe<WebsocketCheck> = (check, context) =>
  attempt(check, context, async (run) => {
    const url = new URL(check.url);
    run.finalUrl = url;
    const { ipFamily, tls } = check.websocket;
    const profile = url.protocol === 'wss:' ? tlsProfile(tls, run.secrets, 'browser') : null;
    const socket = await connectTo(run, { ...hostAndPort(url), ipFamily }, profile);
    const message = await converse(run, check, socket);
    if (message === null) return;
    const content = new ContentCollector({
      maxBytes: MAX_MESSAGE_BYTES,
      keepBytes: MAX_MESSAGE_BYTES,
      isJudged: true,
      codings: [],
      warn: run.warn,
    });
    content.add(message);
    await recordContent(run, content, undefined);
  });

/** The matching message, or the first one; null if the check needs none. */
async function converse(run: Run, check: WebsocketCheck, socket: Socket): Promise<Buffer | null> {
  const { expect, send } = check.websocket;
  // `reveal` may throw, which would crash the process from inside a listener.
  const text = send === null ? null : reveal(send, run.secrets);
  const wantsMessage = expect !== null || judgesContent(check.assertions);
  let last: Buffer | undefined;
  try {
    return await run.step('exchange', (done, fail) => {
      const startedAt = performance.now();
      let messages = 0;
      const client = clientOver(run, check, socket);
      client.once('upgrade', (response) => {
        run.mark('processingUs', startedAt);
        recordResponse(run, check, response);
      });
      client.once('unexpected-response', (_request, response) => {
        run.mark('processingUs', startedAt);
        recordResponse(run, check, response);
        fail(refused(response));
      });
      client.once('open', () => {
        if (text !== null) client.send(text);
        if (!wantsMessage) done(null);
      });
      client.on('message', (data: Buffer) => {
        last = data;
        messages += 1;
        try {
          if (expect === null || matches(expect, data.toString('utf8'))) done(data);
          else if (messages > MAX_MESSAGES)
            fail(
              new ProbeFailure(
                'assertion_failed',
                `expected /${expect}/, but received ${describeExcess('websocket-messages')}`,
              ),
            );
        } catch (error) {
          fail(error);
        }
      });
      client.once('error', (error) => fail(websocketFailure(error)));
      client.once('close', () => fail(closedFailure('exchange')));
    });
  } catch (error) {
    if (last === undefined || !isReadFailure(error)) throw error;
    const quoted = JSON.stringify(excerpt(quoteSafely(last.toString(), run.sensitive), 200));
    throw new ProbeFailure(
      'assertion_failed',
      `expected /${expect ?? ''}/, but the last message was ${quoted}`,
    );
  }
}

function clientOver(run: Run, check: WebsocketCheck, socket: Socket): WebSocket {
  const { headers, subprotocols } = check.websocket;
  const client = new WebSocket(check.url, subprotocols, {
    createConnection: () => socket,
    headers: Object.fromEntries(revealHeaders(headers, run.secrets)),
    followRedirects: false,
    // Parse the handshake response as leniently as browsers do.
    insecureHTTPParser: true,
    // Compressed messages would have to be bounded twice.
    perMessageDeflate: false,
    maxPayload: MAX_MESSAGE_BYTES,
    maxHeaderSize: MAX_HEAD_BYTES,
    // A flood of messages must not hold up other checks.
    allowSynchronousEvents: false,
  });
  run.onClose(() => {
    // Ignore errors after the attempt has ended.
    client.removeAllListeners().on('error', () => undefined);
    client.terminate();
  });
  return client;
}

function recordResponse(run: Run, check: WebsocketCheck, response: IncomingMessage): void {
  const headers = new Map<string, string>();
  for (const [name, values] of Object.entries(response.headersDistinct)) {
    for (const value of values ?? []) addHeader(headers, name, value);
  }
  const status = response.statusCode ?? 0;
  recordHead(run, check.assertions, { version: '1.1', status, headers, cookies: [] });
}

function refused({ statusCode: status = 0 }: IncomingMessage): ProbeFailure {
  return new ProbeFailure(statusClass(status), `the handshake was answered with status ${status}`);
}

/** The error code distinguishes socket errors from those of `ws` and the HTTP parser. */
function websocketFailure(error: Error): ProbeFailure {
  const code = codeOf(error);
  if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') {
    return new ProbeFailure('body_too_large', describeExcess('websocket-bytes'));
  }
  const fromSocket = /^E[A-Z]+$/.test(code) || code.startsWith('ERR_SSL_');
  return fromSocket
    ? socketFailure(error, 'exchange')
    : new ProbeFailure('protocol_error', `not a valid WebSocket: ${error.message}`);
}

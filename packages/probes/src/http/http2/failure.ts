/** Failures of HTTP/2 itself, which the same request may not have over HTTP/1.1. */
import type { FailureClass } from '@trustmonitor/protocol';
import { ProbeFailure } from '../../failure.ts';

export class Http2Failure extends ProbeFailure {
  /** The server has not acted on the request, so any request may be sent again. */
  readonly isUnprocessed: boolean;

  constructor(failureClass: FailureClass, detail: string, isUnprocessed = false) {
    super(failureClass, detail);
    this.isUnprocessed = isUnprocessed;
  }
}

export class Http1Required extends Http2Failure {
  constructor() {
    super('read_reset', 'the server asks for HTTP/1.1: write `version: auto` under `http`', true);
  }
}

export const malformed = (what: string, isUnprocessed = false): Http2Failure =>
  new Http2Failure('protocol_error', `not a valid HTTP/2 response: ${what}`, isUnprocessed);

/** By their number (RFC 9113 section 7). */
const ERROR_CODES =
  `NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED
  FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM INADEQUATE_SECURITY
  HTTP_1_1_REQUIRED`.split(/\s+/);

/** For the error code of RST_STREAM or GOAWAY. */
export function endedByServer(code: number, isUnprocessed = false): Http2Failure {
  const name = ERROR_CODES[code] ?? `error ${code}`;
  if (name === 'HTTP_1_1_REQUIRED') return new Http1Required();
  const failureClass = name === 'PROTOCOL_ERROR' ? 'protocol_error' : 'read_reset';
  const detail = `the server ended the HTTP/2 request with ${name}`;
  return new Http2Failure(failureClass, detail, isUnprocessed || name === 'REFUSED_STREAM');
}

/** Reads the response to one request from the frames of its stream. */
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import type { Intake } from '../exchange.ts';
import { framingOf } from '../framing.ts';
import type { Warn } from '../response-head.ts';
import { endedByServer, malformed } from './failure.ts';
import { readResponseFields, requireValidFields } from './fields.ts';
import type { Field } from './hpack.ts';

const MAX_INTERIM_RESPONSES = INPUT_LIMITS['interim-responses'].value;
const NO_ERROR = 0;

/** Each `take` returns whether as much has been read as is needed, and throws if the response has failed. */
export class StreamReader {
  readonly #method: string;
  readonly #intake: Intake;
  readonly #warn: Warn;
  #interim = 0;
  #hasHead = false;
  #declaredBytes: number | null = null;
  #bytes = 0;

  constructor(method: string, intake: Intake, warn: Warn) {
    this.#method = method;
    this.#intake = intake;
    this.#warn = warn;
  }

  /** Body bytes that were announced but not received. */
  get missingBytes(): number {
    return Math.max(0, (this.#declaredBytes ?? 0) - this.#bytes);
  }

  takeFields(fields: readonly Field[], isLast: boolean): boolean {
    requireValidFields(fields);
    const isEnough = !this.#hasHead && this.#takeHead(fields);
    return isEnough || (isLast && this.#takeEnd());
  }

  takeData(chunk: Buffer, isLast: boolean): boolean {
    if (!this.#hasHead) throw malformed('content before the headers');
    this.#bytes += chunk.length;
    const isEnough = chunk.length > 0 && !this.#intake.takeContent(chunk);
    return isEnough || (isLast && this.#takeEnd());
  }

  /** Browsers take a reset without an error for the end of the content. */
  takeReset(code: number): boolean {
    if (code !== NO_ERROR || !this.#hasHead || this.missingBytes > 0) throw endedByServer(code);
    return this.#takeEnd();
  }

  #takeHead(fields: readonly Field[]): boolean {
    const head = readResponseFields(fields, this.#warn);
    if (head.status >= 100 && head.status < 200) {
      if (++this.#interim > MAX_INTERIM_RESPONSES) throw malformed('too many interim responses');
      return false;
    }
    this.#hasHead = true;
    const framing = framingOf(this.#method, head, this.#warn);
    if (typeof framing === 'object') this.#declaredBytes = framing.bytes;
    return !this.#intake.takeHead(head) || framing === 'none';
  }

  #takeEnd(): true {
    if (!this.#hasHead) throw malformed('it ends before its headers');
    if (this.#declaredBytes === null || this.#declaredBytes === this.#bytes) return true;
    const sizes = `content-length is ${this.#declaredBytes}, but ${this.#bytes} bytes were sent`;
    if (this.missingBytes === 0) this.#warn('http_length', sizes);
    else if (this.#intake.content?.mayEndBefore(this.missingBytes) !== true) throw malformed(sizes);
    return true;
  }
}

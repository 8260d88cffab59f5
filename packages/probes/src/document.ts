/** The body as text and as JSON, decoded lazily. */
import type { Answer } from './observation.ts';
import { decodeText } from './charset.ts';
import type { JSONValue } from './engines.ts';

const EMPTY = Buffer.alloc(0);

export class Document {
  private readonly answer: Answer;
  private cachedText: string | undefined;
  private cachedJson: { readonly value: JSONValue } | null | undefined;

  constructor(answer: Answer) {
    this.answer = answer;
  }

  get text(): string {
    const { content, headers } = this.answer;
    this.cachedText ??= decodeText(content ?? EMPTY, headers.get('content-type') ?? '');
    return this.cachedText;
  }

  /** Null when the content is not JSON. */
  get json(): { readonly value: JSONValue } | null {
    const { values } = this.answer;
    if (values !== null) return { value: { ...values } };
    if (this.cachedJson === undefined) this.cachedJson = parse(this.text);
    return this.cachedJson;
  }
}

function parse(text: string): { readonly value: JSONValue } | null {
  try {
    return { value: JSON.parse(text) as JSONValue };
  } catch {
    return null;
  }
}

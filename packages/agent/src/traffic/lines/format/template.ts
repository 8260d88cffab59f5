/** A server's log format as literal text and fields, and what each field can contain. */

export interface Shape {
  /** A regular expression without groups that capture. */
  readonly pattern: string;
  /** Matches the characters of which a value can have any number. */
  readonly chars: RegExp;
  readonly writer: 'server' | 'client';
}

export interface Field {
  /** As in the format: `$status`, `%>s`. */
  readonly written: string;
  /** nginx's name, also for Apache's fields where nginx has one. */
  readonly name: string;
  readonly shape: Shape;
}

export interface Template {
  /** The text before each field, and after the last. */
  readonly literals: readonly string[];
  readonly fields: readonly Field[];
}

/** Both servers escape quotes, backslashes and control characters in every value, and nothing else. */
export const PLAIN = String.raw`[^"\\\x00-\x1f]`;
const UNSPACED = String.raw`[^ "\x00-\x1f]`;
const ITEM = String.raw`[\w.:/[\]%@~+-]`;

const anyOf = (chars: string, writer: Shape['writer']): Shape => ({
  pattern: `${chars}*`,
  chars: new RegExp(chars),
  writer,
});

/** Whatever a client sends. A field that we do not know has this shape. */
export const TEXT: Shape = {
  pattern: String.raw`(?:${PLAIN}|\\.)*?`,
  chars: new RegExp(String.raw`${PLAIN}|\\`),
  writer: 'client',
};
/** Apache writes an empty user name as two bare quotes. */
export const APACHE_USER: Shape = { ...TEXT, pattern: `(?:""|${TEXT.pattern})` };
/** A host or a target. nginx refuses spaces in them since 1.21.1, so this is relied on only where needed. */
export const CLIENT_WORD: Shape = {
  pattern: String.raw`(?:[^ "\\\x00-\x1f]|\\.)*`,
  chars: new RegExp(UNSPACED),
  writer: 'client',
};
export const METHOD = anyOf('[A-Z_-]', 'client');
/** nginx keeps the spaces that end a request line. */
export const PROTOCOL: Shape = {
  pattern: String.raw`(?:HTTP/[\d.]+ *|-|)`,
  chars: /[HTP/\d.-]/,
  writer: 'client',
};

export const NUMBER = anyOf(String.raw`[\d.-]`, 'server');
export const TOKEN = anyOf(String.raw`[\w.:/%+=-]`, 'server');
export const WORD = anyOf(UNSPACED, 'server');
/** An item for each upstream that was tried: `10.0.0.7:80, 10.0.0.8:80 : 10.0.0.9:80`. */
export const LIST: Shape = {
  pattern: `${ITEM}*(?:(?:, | : )${ITEM}*)*`,
  chars: new RegExp(`${ITEM}|[, ]`),
  writer: 'server',
};

/** A value with the same separators in every line, such as a time. */
export const fixed = (pattern: string): Shape => ({
  pattern,
  chars: /[\dA-Za-z]/,
  writer: 'server',
});

export const COMMON_TIME = fixed(String.raw`\d\d/[A-Za-z]{3}/\d{4}:\d\d:\d\d:\d\d [+-]\d{4}`);

/** Joins neighbouring pieces of literal text. */
export function templateOf(parts: readonly (string | Field)[]): Template {
  const literals: string[] = [];
  const fields: Field[] = [];
  let literal = '';
  for (const part of parts) {
    if (typeof part === 'string') {
      literal += part;
    } else {
      literals.push(literal);
      fields.push(part);
      literal = '';
    }
  }
  return { literals: [...literals, literal], fields };
}

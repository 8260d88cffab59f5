/** Parses YAML, and stops where reading on would only cost time or overflow the stack. */
import { MAX_NESTING, TOO_DEEP } from '@trustmonitor/protocol';
import {
  Composer,
  Lexer,
  Parser,
  YAMLParseError,
  type CST,
  type Document,
  type LineCounter,
} from 'yaml';

type Options = ConstructorParameters<typeof Composer>[0];

export function parseYaml(text: string, lines: LineCounter, options: Options): Document.Parsed[] {
  const parser = new Parser(lines.addNewLine);
  const tokens: CST.Token[] = [];
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    tokens.push(...parser.next(lexeme));
    // Once the parser has lost the structure, every further token is an error.
    if (tokens.at(-1)?.type === 'error' || parser.stack.length > MAX_NESTING) break;
  }
  const { offset } = parser;
  const isTooDeep = parser.stack.length > MAX_NESTING;
  const isLost = tokens.at(-1)?.type === 'error';
  const documents = [
    ...new Composer(options).compose([...tokens, ...parser.end()], isLost, offset),
  ];
  const last = documents.at(-1);
  if (isTooDeep && last !== undefined) {
    const before = last.errors.filter(({ pos }) => pos[0] < offset - 1);
    last.errors = [
      ...before,
      new YAMLParseError([offset, offset], 'RESOURCE_EXHAUSTION', TOO_DEEP),
    ];
  }
  return documents;
}

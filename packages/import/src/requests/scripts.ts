/** Extracts saved values and status checks from common patterns in response scripts. */

export interface Scripted {
  readonly save: Readonly<Record<string, string>>;
  readonly assertions: readonly string[];
  /** The number of unrecognised lines. */
  readonly left: number;
}

const SET = /\.set\(\s*(["'`])([^"'`]+)\1\s*,\s*(.+?)\s*\)\s*;?\s*$/;
const STATUS =
  /(?:to\.have\.status|response\.status\s*===?|response\.code\)\.to\.(?:eql|equal)\()\s*\(?\s*(\d{3})\b/;
/** Boilerplate lines. */
const FRAME =
  /^(?:\}|\)|\{|\/\/|pm\.test\(|client\.test\(|(?:var|let|const)\s+\w+\s*=\s*(?:pm\.response\.json\(\)|JSON\.parse\(|response\.body\b)|$)/;

/** Reads scripts of Postman (`pm.*`) and of JetBrains' HTTP client (`client.*`, `response.*`). */
export function readScript(text: string): Scripted {
  const bodies = [
    ...text.matchAll(
      /(\w+)\s*=\s*(?:pm\.response\.json\(\)|JSON\.parse\([^)]*\)|response\.body)\s*;?\s*$/gm,
    ),
  ];
  const names = new Set(bodies.map(([, name]) => name));
  const save: Record<string, string> = {};
  const assertions: string[] = [];
  let left = 0;
  for (const line of text.split('\n').map((one) => one.trim())) {
    const [, , name = '', expression = ''] = SET.exec(line) ?? [];
    const source = sourceOf(expression, names);
    const [, status] = STATUS.exec(line) ?? [];
    if (source !== null) save[name] = source;
    else if (status !== undefined) assertions.push(`status == ${status}`);
    else if (!FRAME.test(line)) left += 1;
  }
  return { save, assertions: [...new Set(assertions)], left };
}

function sourceOf(expression: string, bodies: ReadonlySet<string | undefined>): string | null {
  const [, header] =
    /headers\.(?:get|valueOf)\(\s*["'`]([^"'`]+)["'`]\s*\)$/.exec(expression) ?? [];
  if (header !== undefined) return `header(${header.toLowerCase()})`;
  const [, body = '', path = ''] =
    /^(pm\.response\.json\(\)|response\.body|\w+)((?:\.\w+|\[\d+\]|\[["'][^"']+["']\])*)$/.exec(
      expression,
    ) ?? [];
  const isBody = body.includes('.') || bodies.has(body);
  return isBody && path !== '' ? `json($${path})` : null;
}

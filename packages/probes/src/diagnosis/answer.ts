/** Extracts clues from a failed HTTP response: JSON fields, or the text of an error page. */
import { STATUS_CODES } from 'node:http';
import type { CheckDefinition, Finding } from '@trustmonitor/protocol';
import { excerpt } from '../failure.ts';
import type { Run } from '../run.ts';
import { quoteSafely } from '../secrets.ts';
import { complaintsIn } from './complaints.ts';

const MAX_CHARS = 160;
const MAX_LINES = 4;
/** Parsing larger responses would stall the agent. */
const MAX_READ_BYTES = 262_144;
/** Beyond this, an error page is a stack trace or a whole web site. */
const MAX_READ_CHARS = 65_536;

/** Empty if the check captures no body. */
export async function cluesIn(run: Run, check: CheckDefinition): Promise<Finding[]> {
  const { status, content } = run.answer;
  if (check.type !== 'http' || check.http.captureBody === 'none') return [];
  if (status === null || content === null) return [];
  if (content.length === 0 || content.length > MAX_READ_BYTES) return [];
  const clean = (text: string): string =>
    excerpt(quoteSafely(text.trim(), run.sensitive), MAX_CHARS);
  // The query may hold a token, and the path of a step may be a saved value.
  const path = clean(new URL(check.url).pathname);
  const about = {
    status: [`${status} ${STATUS_CODES[status] ?? ''}`.trim()],
    path: [path.startsWith('/') ? path : 'the response'],
  };
  const { json } = run.document;
  if (json !== null && typeof json.value === 'object') {
    const fields = complaintsIn(json.value).map(
      ({ name, message }) => `${clean(name)}: ${clean(message)}`,
    );
    return fields.length === 0 ? [] : [findingOf('http_says', { ...about, fields })];
  }
  // A successful page that fails an assertion holds no explanation.
  if (status < 400) return [];
  // Loaded on demand, with its table of entities. An agent that cannot load it must still vote.
  const reader = await import('./page.ts').catch(() => null);
  if (reader === null) return [];
  const { title, lines } = reader.textOfPage(run.document.text.slice(0, MAX_READ_CHARS));
  const text = {
    ...(title === null ? {} : { title: [clean(title)] }),
    lines: lines.slice(0, MAX_LINES).map(clean),
  };
  return title === null && lines.length === 0
    ? []
    : [findingOf('http_page', { ...about, ...text })];
}

function findingOf(code: string, values: Record<string, string[]>): Finding {
  const { path = [], fields, title, lines = [] } = values;
  const summary = (fields ?? [...(title ?? []), ...lines]).join('; ');
  return { code, detail: excerpt(`${path.join()} says ${summary}`, 500), values };
}

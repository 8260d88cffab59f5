/** Picks a short excerpt of a failing response from an incident's findings, which agents have masked, or of a job's log. */
import { cut } from '@trustmonitor/channels';
import type { IncidentFinding } from '@trustmonitor/protocol';
import type { IncidentMessage } from './kinds/incident.ts';

const MAX_CHARS = 120;
/** The name of such a field adds nothing to its text. */
const TEXT_FIELD = /^(?:errors?|message|msg|detail|reason|description|title): /i;
/** The footer of a web server's default page. */
const SIGNATURE = /^(?:nginx|apache|openresty|cloudflare)(?:\/|$| Server at )/i;

const JOB_OUTPUT = 'job_output';

/** A failed job usually says why in its last line. */
export function describeJobOutput(output = ''): IncidentFinding[] {
  const line = cut(output.trim().split('\n').at(-1)?.trim() ?? '', MAX_CHARS);
  if (line === '') return [];
  const detail = `The job's log ends with "${line}"`;
  return [{ region: null, code: JOB_OUTPUT, detail, values: { lines: [line] } }];
}

export function quoteServer(
  findings: readonly IncidentFinding[],
  { reason, failureClass }: Pick<IncidentMessage, 'reason' | 'failureClass'>,
): string | undefined {
  // Findings are from the incident's start, and its reason may have changed since.
  const isCurrent = (status = ''): boolean =>
    reason.includes(`HTTP ${status}`) ||
    (failureClass === 'assertion_failed' && status.startsWith('2'));
  const found = findings.find(
    ({ code, values }) =>
      code === JOB_OUTPUT ||
      (['http_says', 'http_page'].includes(code) && isCurrent(values['status']?.[0])),
  );
  const { fields = [], title = [], lines = [] } = found?.values ?? {};
  const texts = [...fields.map((field) => field.replace(TEXT_FIELD, '')), ...title, ...lines];
  const news = texts.filter(
    (text) => !reason.toLowerCase().includes(text.toLowerCase()) && !SIGNATURE.test(text),
  );
  return news.length === 0 ? undefined : cut([...new Set(news)].join('; '), MAX_CHARS);
}

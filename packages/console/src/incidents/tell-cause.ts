/** An incident's likely cause, and the findings that add to it. */
import {
  isAboutUsers,
  replaceTimesOfCause,
  type IncidentDetail,
  type IncidentFinding,
} from '@trustmonitor/protocol';
import { CLOCK, capitalised } from '../model/words.ts';

type Told = Pick<IncidentDetail, 'reason' | 'cause' | 'findings' | 'openedAt'>;

export function tellCause({ reason, cause = null, findings = [], openedAt }: Told) {
  // The reason is the headline. Where it is the only ground of a cause, that need not repeat it.
  const [news = ''] = (cause ?? '').split(`: ${reason}`);
  const local = replaceTimesOfCause(news, Date.parse(openedAt), (atMs) => CLOCK.format(atMs));
  // Releases up to 0.6.0 stored their quotes in backticks.
  const sentence = cause && capitalised(local).replaceAll(/(["`])(.+?)\1(?=[ :]|$)/g, '“$2”');
  // Deployments are listed oldest first, and only the last one was running at the failure.
  const running = findings.findLast(({ code }) => code === 'deployment');
  const added = findings
    .filter((one) => one.code !== 'deployment' || one === running)
    .filter((one) => !isAboutUsers(one) && !isQuoted(one, cause ?? ''))
    .map((one) => (one === running ? withTime(one) : one))
    .map((one) =>
      one.code === 'neighbour' && one.detail.endsWith(reason)
        ? { ...one, detail: one.detail.replace(/ failed: .*$/s, ' failed in the same way') }
        : one,
    );
  return { sentence, findings: added };
}

function withTime(finding: IncidentFinding): IncidentFinding {
  const at = finding.values['at']?.[0];
  if (at === undefined) return finding;
  return { ...finding, detail: `${finding.detail} at ${CLOCK.format(Date.parse(at))}` };
}

/** Whether the cause already names this deployment, or quotes this response. */
function isQuoted({ code, detail, values }: IncidentFinding, cause: string): boolean {
  if (cause.includes(`deployment of ${detail.replace(/ was deployed$/, '')} `)) return true;
  if (code !== 'http_says' && code !== 'http_page') return false;
  const { fields = [], title = [], lines = [] } = values;
  const texts = [
    ...fields.map((field) => field.slice(field.indexOf(': ') + 2)),
    ...title,
    ...lines,
  ];
  return texts.some((text) => text !== '' && cause.includes(text));
}

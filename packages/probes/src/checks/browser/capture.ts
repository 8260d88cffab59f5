/** What a failed attempt keeps for people: its screenshot, and the page's log without secrets. */
import { hash } from 'node:crypto';
import {
  PAGE_LOG_FINDING,
  SCREENSHOT_FINDING,
  type Finding,
  type PageLog,
} from '@trustmonitor/protocol';
import { excerpt } from '../../failure.ts';
import type { Attempt } from '../../probe.ts';
import { withoutSecrets } from '../../secrets.ts';
import type { BrowserReport } from '../../browser/messages.ts';
import type { Tunnels } from './tunnels.ts';
import { authorityOf } from './verdict.ts';

/** The query of an absolute URL or of a path, wherever a text quotes one. */
const QUOTED_QUERY = /(\/[^\s/?#]*)[?#][^\s"'<>=]*=[^\s"'<>]*/g;

/** Errors quote URLs, whose queries hold tokens that the site has issued. The vote quotes errors in turn. */
export function withCleanErrors(
  report: BrowserReport,
  sensitive: readonly string[],
): BrowserReport {
  // Secrets go first: a partial one would not be recognised.
  const clean = (text: string): string =>
    withoutSecrets(text, sensitive).replace(QUOTED_QUERY, '$1');
  const { log, failure } = report;
  return {
    ...report,
    failure: failure && { ...failure, detail: clean(failure.detail) },
    log: {
      ...log,
      errors: log.errors.map((one) => ({ ...one, text: clean(one.text) })),
      requests: log.requests.map((one) => ({ ...one, failure: one.failure && clean(one.failure) })),
    },
  };
}

export function captureOf(
  { log, screenshot }: BrowserReport,
  failures: Tunnels['failures'],
  sensitive: readonly string[],
): Required<Pick<Attempt, 'capture' | 'findings'>> {
  const clean = (text: string): string => excerpt(withoutSecrets(text, sensitive), 300);
  const page: PageLog = {
    url: clean(log.url),
    errors: log.errors.map((one) => ({ ...one, text: clean(one.text), source: clean(one.source) })),
    requests: log.requests.map(({ url, failure, ...rest }) => ({
      ...rest,
      url: clean(url),
      // The browser knows only that its proxy refused.
      failure: failure && clean(failures.get(authorityOf(url))?.message ?? failure),
    })),
    omitted: log.omitted,
  };
  const text = JSON.stringify(page);
  const picture = screenshot === null ? [] : [Buffer.from(screenshot, 'base64')];
  return {
    capture: { screenshot, log: text },
    findings: [
      ...picture.map((bytes) => digestOf(SCREENSHOT_FINDING, 'a screenshot of the failure', bytes)),
      digestOf(PAGE_LOG_FINDING, 'the errors and requests of the page', text),
    ],
  };
}

function digestOf(code: string, detail: string, content: Buffer | string): Finding {
  return { code, detail, values: { sha256: [hash('sha256', content)] } };
}

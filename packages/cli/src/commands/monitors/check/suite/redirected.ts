/** A preview that redirects to production would pass on production's answers. */
import { checkKindOf, mayRepeat, TrustMonitorError, type CheckEvent } from '@trustmonitor/protocol';
import { listVotes, type Outcome } from './outcome.ts';
import { completeCheck, fetchOnly, type PlannedCheck } from './plan.ts';

/** The error for a check whose redirects ended at an origin that `--base-url` replaces. */
export function findRedirectError(
  { preview }: PlannedCheck,
  events: readonly CheckEvent[],
): TrustMonitorError | undefined {
  const origin = listVotes({ events })
    .flatMap(({ result }) => URL.parse(result.response?.redirects.at(-1) ?? '')?.origin ?? [])
    .find((one) => preview?.replaced.has(one));
  if (origin === undefined) return undefined;
  return new TrustMonitorError('preview.redirected', `the preview redirects to ${origin}`, {
    hint: 'configure the preview with its own address, or leave this monitor out',
  });
}

export const isRedirected = ({ verdict }: Outcome): boolean =>
  typeof verdict !== 'string' && verdict.code === 'preview.redirected';

/**
 * A fetch of the check's first page, to run before it. That is for a check that could write to production, and for
 * one in a browser, whose result lists no redirects.
 */
export function planPreflight(check: PlannedCheck): PlannedCheck | undefined {
  const url = check.preview?.firstUrl;
  if (url === undefined || url.includes('${')) return undefined;
  const inBrowser = checkKindOf(check.body).publishesScreenshots !== undefined;
  if (!inBrowser && mayRepeat(completeCheck(check.body).monitor.check)) return undefined;
  return fetchOnly(check, url);
}

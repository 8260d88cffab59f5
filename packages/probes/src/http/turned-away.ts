/** Answers that refuse the check, and so say nothing about what users get. */
import { type Assertion, type Failure, isStrictAbout, type Judged } from '@trustmonitor/protocol';
import { ProbeFailure, toFailure } from '../failure.ts';
import type { Answer } from '../observation.ts';

/** Each service marks its challenges with a header. A plain denial may be for all users, and is judged. */
const CHALLENGES = [
  { service: 'Cloudflare', header: 'cf-mitigated', value: /\bchallenge\b/i, id: 'cf-ray' },
  { service: 'Vercel', header: 'x-vercel-mitigated', value: /\bchallenge\b/i, id: 'x-vercel-id' },
  {
    service: 'AWS WAF',
    header: 'x-amzn-waf-action',
    value: /\b(?:challenge|captcha)\b/i,
    id: 'x-amz-cf-id',
  },
  { service: 'SiteGround', header: 'sg-captcha', value: /\bchallenge\b/i, id: null },
  // Its operator may rename the cookie's prefix. The value is the challenge's id, and stays out of the reason.
  {
    service: 'Anubis',
    header: 'set-cookie',
    value: /\bcookie-verification(?=(?:-[\da-f]{8})?=[\da-f-]{16})/,
    id: null,
  },
] as const;

type Head = Pick<Answer, 'headers' | 'status'>;

/** The headers that mark a challenge, and that find it in the service's log. */
export function tellingHeaders({ headers }: Head): string[] {
  const names: string[] = [];
  for (const { header, id } of CHALLENGES) {
    if (headers.has(header)) names.push(...(id === null ? [header] : [header, id]));
  }
  return names;
}

/** Null unless the answer says that it is a challenge. */
export function challengeIn({ headers, status }: Head, monitor: Judged): ProbeFailure | null {
  if (!isStrictAbout(monitor, 'botChallenge')) return null;
  const found = CHALLENGES.find(
    ({ header, value }) => headers.has(header) && value.test(headers.get(header) ?? ''),
  );
  if (found === undefined) return null;
  const mark = `${found.header}: ${found.value.exec(headers.get(found.header) ?? '')?.[0]}`;
  return new ProbeFailure(
    'blocked',
    `${found.service} answered with a bot challenge (HTTP ${status}, ${mark}). ` +
      "Let the agents' addresses skip it",
  );
}

/** The failure to report in place of `judged`, if the answer measures nothing. */
export function unlessTurnedAway(
  judged: Failure | null,
  { answer, context }: { readonly answer: Head; readonly context: Judged },
  assertions: readonly Assertion[],
): Failure | null {
  if (answer.status === null) return judged;
  const challenge = challengeIn(answer, context);
  if (challenge !== null) return toFailure(challenge);
  if (judged === null || answer.status !== 429 || namesStatus(assertions, 429)) return judged;
  if (!isStrictAbout(context, 'rateLimit')) return judged;
  const detail =
    'HTTP 429 Too Many Requests. Exempt the agents from the limit, or check less often. ' +
    'To count it as down, add the assertion `status != 429` beside `status < 400`';
  return toFailure(new ProbeFailure('rate_limited', detail));
}

/** A monitor that names the status itself has decided what it means. */
export function namesStatus(assertions: readonly Assertion[], status: number): boolean {
  return assertions.some((assertion) => {
    if (assertion.subject !== 'status') return false;
    const { value } = assertion;
    return Array.isArray(value)
      ? value.some(({ from, to }) => from === status && to === status)
      : value === status && (assertion.op === '==' || assertion.op === '!=');
  });
}

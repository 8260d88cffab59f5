/**
 * The API's limits. Errors name the limit, and a setting changes it:
 * `TM_API_LIMITS=apply-monitors=200000,event-streams=1000`. `npm run docs` lists them in docs/limits.md.
 */
import { fieldAt, TrustMonitorError, type ErrorCode } from '@trustmonitor/protocol';
import { invalid } from '../../platform/runtime/setting-problem.ts';

export const LIMITS = {
  'body-bytes': { value: 4 * 1024 * 1024, of: 'bytes in a request, or in one resource of a plan' },
  'body-values': { value: 100_000, of: 'values in a request, or in one resource or alert' },
  'body-characters': { value: 128 * 1024, of: 'characters in one text of a request' },
  'public-bytes': { value: 8 * 1024, of: 'bytes in a request that needs no token' },
  'public-values': { value: 2_000, of: 'values in a request that needs no token' },
  'join-bytes': { value: 64 * 1024, of: "bytes in a passkey, or in an agent's request to join" },
  'form-bytes': { value: 256 * 1024, of: "bytes in a subscriber's form, or a phone's response" },
  'apply-bytes': { value: 256 * 1024 * 1024, of: 'bytes in one plan or apply' },
  'apply-values': { value: 10_000_000, of: 'values in one plan or apply' },
  'apply-monitors': { value: 100_000, of: 'monitors in one plan or apply' },
  'apply-channels': { value: 1_000, of: 'channels in one plan or apply' },
  'apply-slos': { value: 10_000, of: 'SLOs in one plan or apply' },
  'apply-clients': { value: 1_000, of: 'clients in one plan or apply' },
  'apply-slas': { value: 1_000, of: 'SLAs in one plan or apply' },
  'apply-maintenance': { value: 10_000, of: 'maintenance windows in one plan or apply' },
  'apply-status-pages': { value: 500, of: 'status pages in one plan or apply' },
  'apply-rotations': { value: 100, of: 'rotations in one plan or apply' },
  'apply-personal-channels': { value: 1_000, of: 'personal channels in one plan or apply' },
  'apply-sources': { value: 500, of: 'sources in one plan or apply' },
  'source-bytes': { value: 16 * 1024 * 1024, of: "bytes in a source's webhook" },
  'source-values': { value: 1_000_000, of: "values in a source's webhook" },
  'source-alerts': { value: 10_000, of: 'open alerts of one source' },
  'source-requests': { value: 200, of: 'waiting requests of one source' },
  'event-streams': { value: 500, of: 'open event streams at one coordinator' },
  checks: { value: 64, of: 'one-off checks that run at one coordinator' },
  'checks-per-token': { value: 16, of: 'one-off checks that run for one token' },
  'check-seconds': { value: 300, of: 'seconds that a one-off check may take' },
  'waiting-requests': { value: 1_000, of: 'requests that wait at one coordinator' },
  requests: { value: 10_000, of: 'requests of one address or token in 10 s' },
} as const;

export type LimitName = keyof typeof LIMITS;
export type ApiLimits = Readonly<Record<LimitName, number>>;

const SETTING = 'TM_API_LIMITS';
const NAMES = Object.keys(LIMITS) as LimitName[];

export const DEFAULT_LIMITS = Object.fromEntries(
  NAMES.map((name) => [name, LIMITS[name].value]),
) as ApiLimits;

/** Parses comma-separated `name=number` pairs. Throws `config.invalid`. */
export function readLimits(text: string): ApiLimits {
  const parts = text.split(',').map((part) => part.trim());
  const given = parts.filter(Boolean).map((part) => {
    const [, name, value] = /^([a-z-]+)=([1-9]\d{0,11})$/.exec(part) ?? [];
    if (NAMES.some((known) => known === name)) return [name, Number(value)] as const;
    throw invalid(SETTING, `has "${part}", not name=number with a name of ${NAMES.join(', ')}`);
  });
  return { ...DEFAULT_LIMITS, ...(Object.fromEntries(given) as Partial<ApiLimits>) };
}

/** The error for exceeding a limit. */
export function limitExceeded(
  name: LimitName,
  limits: ApiLimits,
  code: ErrorCode,
  where?: string,
): TrustMonitorError {
  const most = limits[name].toLocaleString('en');
  const place = where === undefined ? [] : [fieldAt(where), ': '];
  return new TrustMonitorError(
    code,
    [...place, `at most ${most} ${LIMITS[name].of} (limit ${name})`],
    {
      where,
      hint: `Send less, or raise the limit on the coordinator: ${SETTING}=${name}=NUMBER.`,
    },
  );
}

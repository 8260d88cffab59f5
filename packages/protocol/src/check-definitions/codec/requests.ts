/**
 * The HTTP requests of the types `http` and `journey`.
 *
 * `cache: bypass` is signed as a request header, which a CDN's rules can match too.
 *
 * The first releases signed `maxRedirects: 5` for the default of 20. So a definition whose 5 means five lists
 * `too_many_redirects` among its retried classes, which have no written form. There, every number is literal.
 */
import { pickBy } from '../../values/objects.ts';
import type { RetryPolicy } from '../common.ts';
import type { HttpCheck } from '../http-schema.ts';
import type { JourneyCheck, JourneyStep } from '../journey-schema.ts';
import { decodeAssertions, encodeAssertions, type WithAssertions } from './assertions.ts';
import type { LayoutRow, SpellingRow } from './spelling.ts';

/** As in Chromium, Firefox and Fetch. */
export const DEFAULT_MAX_REDIRECTS = 20;
const STANDS_FOR_DEFAULT = 5;
const MARK = 'too_many_redirects';
const CACHE_HEADER = 'trustmonitor-cache';

type SignedSettings = HttpCheck['http'];

export interface RequestSettings extends Omit<SignedSettings, 'maxRedirects'> {
  /** Null for `DEFAULT_MAX_REDIRECTS`. */
  maxRedirects: number | null;
  cache?: 'bypass';
}

type WithRequest<Signed> = Omit<WithAssertions<Signed>, 'http'> & { http: RequestSettings };

export type DecodedHttp = WithRequest<HttpCheck>;
export type DecodedStep = WithRequest<JourneyStep>;
export type DecodedJourney = Omit<WithAssertions<JourneyCheck>, 'journey'> & {
  journey: Omit<JourneyCheck['journey'], 'steps'> & { steps: DecodedStep[] };
};

const findDefaultLimit = ({ classes }: RetryPolicy): number =>
  classes.includes(MARK) ? DEFAULT_MAX_REDIRECTS : STANDS_FOR_DEFAULT;

const decodeLimit = (maxRedirects: number, retries: RetryPolicy): number | null =>
  maxRedirects === findDefaultLimit(retries) ? null : maxRedirects;

const hasCacheHeader = ({ headers }: Pick<SignedSettings, 'headers'>): boolean =>
  headers[CACHE_HEADER] === 'bypass';

function decodeSettings(http: SignedSettings, retries: RetryPolicy): RequestSettings {
  const settings = { ...http, maxRedirects: decodeLimit(http.maxRedirects, retries) };
  if (!hasCacheHeader(http)) return settings;
  const headers = pickBy(http.headers, (_value, name) => name !== CACHE_HEADER);
  return { ...settings, headers, cache: 'bypass' };
}

const encodeSettings = (
  { cache, ...http }: RequestSettings,
  retries: RetryPolicy,
): SignedSettings => ({
  ...http,
  headers: { ...http.headers, ...(cache && { [CACHE_HEADER]: cache }) },
  maxRedirects: http.maxRedirects ?? findDefaultLimit(retries),
});

export const decodeRetries = (retries: RetryPolicy): RetryPolicy => ({
  ...retries,
  classes: retries.classes.filter((one) => one !== MARK),
});

function encodeRetries(
  retries: RetryPolicy,
  requests: readonly { readonly http: RequestSettings }[],
): RetryPolicy {
  const isAmbiguous = requests.some(({ http }) => http.maxRedirects === STANDS_FOR_DEFAULT);
  return isAmbiguous ? { ...retries, classes: [...retries.classes, MARK] } : retries;
}

export const decodeHttp = (definition: HttpCheck): DecodedHttp => ({
  ...decodeAssertions(definition),
  retries: decodeRetries(definition.retries),
  http: decodeSettings(definition.http, definition.retries),
});

export function encodeHttp(check: DecodedHttp): HttpCheck {
  const retries = encodeRetries(check.retries, [check]);
  return { ...encodeAssertions(check), retries, http: encodeSettings(check.http, retries) };
}

export function decodeJourney(definition: JourneyCheck): DecodedJourney {
  const { journey, retries } = definition;
  const steps = journey.steps.map((step) => ({
    ...decodeAssertions(step),
    http: decodeSettings(step.http, retries),
  }));
  return {
    ...decodeAssertions(definition),
    retries: decodeRetries(retries),
    journey: { ...journey, steps },
  };
}

export function encodeJourney(check: DecodedJourney): JourneyCheck {
  const retries = encodeRetries(check.retries, check.journey.steps);
  const steps = check.journey.steps.map((step) => ({
    ...encodeAssertions(step),
    http: encodeSettings(step.http, retries),
  }));
  return { ...encodeAssertions(check), retries, journey: { ...check.journey, steps } };
}

export const REQUEST_SPELLINGS: readonly SpellingRow[] = [
  {
    field: 'http.maxRedirects',
    value: `${STANDS_FOR_DEFAULT}`,
    unless: MARK,
    means: ['maxRedirects', `${DEFAULT_MAX_REDIRECTS}`],
  },
  { field: `http.headers.${CACHE_HEADER}`, value: 'bypass', means: ['cache', 'bypass'] },
];

export const REQUEST_LAYOUTS: readonly LayoutRow[] = [
  {
    of: `maxRedirects: ${STANDS_FOR_DEFAULT}`,
    field: 'retries.classes',
    holds: `\`${MARK}\` as its last class, if any request has this limit.`,
  },
];

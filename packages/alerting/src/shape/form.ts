/**
 * The shape of an HTTP response: the properties that stay the same as its content varies. An error
 * page sent as 200, a login page instead of data, or an unexpectedly empty list all count as up, but
 * have a different shape.
 */
import { MAX_SHAPED_BYTES, type Observation } from '@trustmonitor/protocol';

/** In the order in which they are reported. */
export const FACETS = ['status', 'redirect', 'type', 'json', 'size', 'headers', 'body'] as const;
export type Facet = (typeof FACETS)[number];

/** Digests are 48-bit numbers, enough to avoid chance collisions; readable values are strings. */
export type FacetValue = string | number;

/** Omits unavailable facets: from an older agent, without a hash, or with JSON too large to inspect. */
export type Form = Readonly<Partial<Record<Facet, FacetValue>>>;

/** The value for a body that is not JSON, and for a response without a redirect. */
export const NONE = '';
const MAX_TEXT = 120;
const DIGEST_DIGITS = 12;

/** Null without an HTTP response. */
export function formOf(response: Observation | null): Form | null {
  if (response === null || response.status === null) return null;
  const { status, headers, redirects, shape, bodyBytes, bodySha256 } = response;
  const json = jsonOf(response);
  return {
    status,
    redirect: (redirects.at(-1) ?? NONE).slice(0, MAX_TEXT),
    type: mediaTypeOf(headers['content-type'] ?? NONE),
    ...(shape === undefined ? {} : { headers: numberOf(shape.headers) }),
    ...(json === null ? {} : { json }),
    ...(bodyBytes === null ? {} : { size: sizeClassOf(bodyBytes) }),
    ...(bodySha256 === null ? {} : { body: numberOf(bodySha256) }),
  };
}

const mediaTypeOf = (contentType: string): string =>
  (contentType.split(';')[0] ?? NONE).trim().toLowerCase().slice(0, MAX_TEXT);

const numberOf = (hex: string): number => Number.parseInt(hex.slice(0, DIGEST_DIGITS), 16);

/** Null if the body was not inspected for JSON. */
function jsonOf({ shape, bodyBytes, bodySha256 }: Observation): FacetValue | null {
  if (shape === undefined) return null;
  if (shape.json !== null) return numberOf(shape.json);
  const isInspected = bodySha256 !== null && (bodyBytes ?? Infinity) <= MAX_SHAPED_BYTES;
  return isInspected ? NONE : null;
}

/** Each class is twice as large as the previous one: 0, 1, 2 to 3 bytes, ... */
function sizeClassOf(bytes: number): number {
  return Math.round(Math.log2(bytes + 1));
}

/** The approximate size in bytes. */
export function bytesOfClass(sizeClass: number): number {
  return Math.round(2 ** sizeClass) - 1;
}

/** The notification text for responses with an unusual shape. */
import type { Facets } from './facets.ts';
import { FACETS, NONE, bytesOfClass, type Facet, type FacetValue, type Form } from './form.ts';

type Words = (is: FacetValue, was: FacetValue) => string;

const WORDS: Readonly<Record<Facet, Words>> = {
  status: (is, was) => `the status is ${is}, was ${was}`,
  redirect: (is, was) =>
    is === NONE ? `it no longer redirects to ${was}` : `it redirects to ${is}, was ${named(was)}`,
  type: (is, was) => `the content type is ${named(is)}, was ${named(was)}`,
  json: (is, was) => {
    if (is === NONE) return 'the content is no longer JSON';
    return was === NONE ? 'the content is JSON' : 'the JSON keys or types changed';
  },
  size: (is, was) =>
    `the content has about ${bytesOfClass(Number(is))} bytes, had ${bytesOfClass(Number(was))}`,
  headers: () => 'the header names changed',
  body: () => 'the content changed',
};

/**
 * `the content type is text/html, was application/json; the content is no longer JSON (eu, us)`, as the
 * first of the regions sees it; empty without regions.
 */
export function shapeWords(
  seen: readonly { readonly region: string; readonly odd: Form }[],
  facets: Facets,
): string {
  const [first] = seen;
  if (first === undefined) return '';
  const sentences = FACETS.flatMap((facet) => {
    const is = first.odd[facet];
    const was = facets[facet]?.values.at(-1);
    return is === undefined || was === undefined ? [] : [WORDS[facet](is, was)];
  });
  const regions = seen.map(({ region }) => region).toSorted();
  return `${sentences.join('; ')} (${regions.join(', ')})`;
}

const named = (value: FacetValue): FacetValue => (value === NONE ? 'none' : value);

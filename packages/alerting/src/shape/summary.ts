/** A readable summary of the usual shape of a monitor's responses, one line per facet. */
import { isSteady, type Facets } from './facets.ts';
import { FACETS, bytesOfClass, type Facet, type FacetValue } from './form.ts';

export interface FacetSummary {
  readonly facet: Facet;
  /** Whether another value would be anomalous; otherwise it is still learning. */
  readonly isSteady: boolean;
  /** The usual values, newest last: text, bytes (`size`), or an opaque digest. */
  readonly values: readonly string[];
  /** When a value was last learnt. */
  readonly sinceMs: number;
}

const HEX_DIGITS = 12;

export function facetSummariesOf(facets: Facets, nowMs: number): FacetSummary[] {
  return FACETS.flatMap((facet) => {
    const known = facets[facet];
    if (known === undefined) return [];
    const values = known.values.map((value) => shown(facet, value));
    return [{ facet, isSteady: isSteady(facet, known, nowMs), values, sinceMs: known.sinceMs }];
  });
}

function shown(facet: Facet, value: FacetValue): string {
  if (facet === 'size') return String(bytesOfClass(Number(value)));
  if (facet === 'status' || typeof value === 'string') return String(value);
  return value.toString(16).padStart(HEX_DIGITS, '0');
}

/** Which alerts are outages, and which are urgent. A regional outage is stored as a critical warning, which is what the previous release reads and writes. */
import { isWorse } from '../../severity.ts';
import type { AlertFacts } from './facts.ts';

export const isRegionalOutage = ({ kind, severity, regionsDown }: AlertFacts): boolean =>
  kind === 'warning' && severity === 'critical' && regionsDown.length > 0;

export const isOutage = (facts: AlertFacts): boolean =>
  facts.kind === 'incident' || isRegionalOutage(facts);

export const flappingKey = (monitor: string): string => `flapping/${monitor}`;

/** The id of the incident or the warning with this key. */
export const readRecordId = (key: string): string => key.replace(/^warning\//, '');

/**
 * Such an alert stays at its first step, unless a route for its severity has further ones. A source
 * that pages for every severity sets no `pagesBy`.
 */
export function isLowUrgency({ severity, source, pagesBy }: AlertFacts): boolean {
  return isWorse('error', severity) && (source === undefined || pagesBy !== undefined);
}

/** A warning that may become an incident: see `turn/continuation.ts`. */
export const isEarlyOutage = ({ kind, regionsDown, isUnconfirmed }: AlertFacts): boolean =>
  kind === 'warning' && (regionsDown.length > 0 || isUnconfirmed === true);

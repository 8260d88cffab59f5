/** Which alerts are outages. A regional one is stored as a critical warning, which is what the previous release reads and writes. */
import type { AlertFacts } from './state.ts';

export const isRegionalOutage = ({ kind, severity, regionsDown }: AlertFacts): boolean =>
  kind === 'warning' && severity === 'critical' && regionsDown.length > 0;

export const isOutage = (facts: AlertFacts): boolean =>
  facts.kind === 'incident' || isRegionalOutage(facts);

/** The id of the incident or the warning with this key. */
export const readRecordId = (key: string): string => key.replace(/^warning\//, '');

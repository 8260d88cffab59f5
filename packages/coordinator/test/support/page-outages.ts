/** Outages of the sample page, in minutes from its present. */
import type { PageParts } from '../../src/publishing/status-pages/view/parts.ts';
import { INCIDENT, NOW } from './public-page.ts';

export const ms = (minute: number) => NOW + minute * 60_000;
export const at = (minute: number) => new Date(ms(minute)).toISOString();

export type Incident = PageParts['incidents'][number];

export function outage(from: number, until: number | null, more: Partial<Incident> = {}): Incident {
  const open = { at: at(from), step: 'open', verdict: 'down', digest: `open ${from}` } as const;
  const end = {
    at: at(until ?? 0),
    step: 'resolve',
    verdict: null,
    digest: `end ${from}`,
  } as const;
  const times = {
    openedAt: new Date(ms(from)),
    resolvedAt: until === null ? null : new Date(ms(until)),
    beganAtMs: ms(from),
    endedAtMs: until === null ? null : ms(until),
  };
  return {
    ...INCIDENT,
    id: `i${from}`,
    ...times,
    steps: until === null ? [open] : [open, end],
    notes: [],
    ...more,
  };
}

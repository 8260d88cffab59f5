/** Counts a stage's requests by what became of them. */
import type { TrafficFigures } from '@trustmonitor/protocol';

export const countFailures = ({ outcomes }: TrafficFigures): number =>
  outcomes.failed + outcomes.abandoned;

/** Users' requests that have a status. */
export const countKnown = ({ outcomes }: TrafficFigures): number =>
  outcomes.served + outcomes.refused + outcomes.failed + outcomes.abandoned;

export const countUnknown = ({ outcomes }: TrafficFigures): number => outcomes.unknown;

export const countRefused = ({ outcomes }: TrafficFigures): number => outcomes.refused;

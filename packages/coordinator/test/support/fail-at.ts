/** Failures that name their address, so that their incidents can form a group. */
import { emptyObservation } from '../../../probes/src/observation.ts';
import { resultBy, type Behaviour } from './hand-agent.ts';

export const failAt =
  (address: string): Behaviour =>
  (job, { keys }) => [
    resultBy(keys, job, {
      outcome: 'down',
      response: { ...emptyObservation(), address, status: 502 },
    }),
  ];

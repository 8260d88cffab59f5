import type { Result } from './result.ts';

/** That of a ping is its mean round trip. Agents before 0.8.0 give how long `ping` ran as the total. */
export const latencyUsOf = ({ phases, response }: Pick<Result, 'phases' | 'response'>): number =>
  response?.icmp?.meanUs ?? phases.totalUs;

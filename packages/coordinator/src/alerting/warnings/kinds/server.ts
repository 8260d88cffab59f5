/** A server answers, but refuses writes, has lost its primary, or has blocked the agent's machine. */
import { lastingAcrossRestarts } from '../lasting.ts';
import { findWarned } from './failures.ts';

export const SERVER = lastingAcrossRestarts({
  name: 'server',
  look: ({ monitor, results }) =>
    findWarned(results, 'server_impaired')?.map((seen) => ({
      ...seen,
      summary: `${monitor.name} answers, but does not work fully`,
      advice: 'If that is intended, write `warnings: { server: off }`.',
    })),
});

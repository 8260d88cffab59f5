/** A domain's registration, in the words of the console and the command line. */
import type { DomainResource } from './domains.ts';

const UNWATCHED = {
  pending: 'not looked up yet',
  not_found: 'its registry does not know it',
  no_rdap: 'not watched: its registry offers no RDAP',
};

export function describeRegistration({ state, expiresAt, holds, error }: DomainResource): string {
  const end =
    expiresAt === null ? 'its registry publishes no end' : `ends on ${expiresAt.slice(0, 10)}`;
  const failed = error === null ? [] : [`the last lookup failed: ${error}`];
  return [state === 'registered' ? end : UNWATCHED[state], ...holds, ...failed].join('; ');
}

/** The words of every warning whose failures are at some addresses only. */
import { describeWorking, nameAddresses } from '@trustmonitor/alerting';
import { SURE_FAILURES } from '@trustmonitor/protocol';
import type { AddressCulprit } from '../../../messages/sightings.ts';
import type { WarningDetails } from '../kind.ts';

export const isLasting = ({ failures }: AddressCulprit): boolean => failures >= SURE_FAILURES;

export function describeFailingAddresses(name: string, culprit: AddressCulprit): WarningDetails {
  return {
    summary: `${name} fails at ${nameAddresses(culprit.failing)}`,
    reason: `${culprit.reason}; ${describeWorking(culprit)}`,
    advice: `Fix what serves ${culprit.failing.join(', ')}, or remove it from the DNS records.`,
    wording: culprit.failing.join(),
  };
}

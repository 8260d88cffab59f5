/** Why an alert's messages have not arrived. */
import type { IncidentAlert, IncidentDetail } from '@trustmonitor/protocol';

/** The error of a channel outside the reader's teams is withheld, so attempts count too. */
export const isFailing = ({ delivery }: IncidentAlert): boolean =>
  delivery?.state === 'given_up' ||
  (delivery?.state === 'pending' && (delivery.lastError !== null || delivery.attempts > 1));

/** An incident that another alert covers, such as its group's, has no message of its own to wait for. */
export function describeUnnotified(
  alerts: readonly IncidentAlert[],
  state: IncidentDetail['state'],
): string {
  if (alerts.some(isFailing)) return 'not delivered';
  const isQueued = alerts.some(({ firstToldAt }) => firstToldAt !== null);
  if (!isQueued && alerts.some(({ held }) => held?.kind === 'inhibition')) return 'covered';
  return state === 'open' ? 'pending' : 'no';
}

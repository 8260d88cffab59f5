/**
 * Asks the holds about a page that has left the router, and has not arrived yet. The router counts it as sent, so a held page
 * waits, and is not dropped. A dependency that has failed since holds it only by its silence: the router has left out that
 * dependency's own page for this one.
 */
import { receiversOf, type AlertState } from '../model/alert.ts';
import type { AlertFacts } from '../model/facts.ts';
import { addressOf, isUnrouted } from '../model/receiver.ts';
import type { Now } from './context.ts';
import { isMutedAlert } from './pause.ts';
import { suppressIfQuiet, suppressIfRegionsAreOut } from './suppression.ts';

export type Owed = 'now' | 'later' | 'never';

interface Unanswered {
  readonly facts: AlertFacts;
  /** Null until the router has had it. */
  readonly state: AlertState | null;
}

/** For an alert that is firing and not acknowledged. `address`: the channel of the page. */
export function judgeWaitingPage({ facts, state }: Unanswered, address: string, now: Now): Owed {
  const receiver = receiversOf(state).find((one) => addressOf(one) === address);
  // A warning's page stands for the incident that has taken its place.
  if (receiver && isUnrouted(receiver) && state?.continuedAs === undefined)
    return receiver.isOffHours ? 'later' : 'never';
  const isHeld =
    isMutedAlert({ facts }, now) ||
    state?.pause?.isMuted === true ||
    suppressIfRegionsAreOut({ facts }, now) !== null ||
    (receiver !== undefined && suppressIfQuiet({ facts }, receiver, now) !== null);
  return isHeld ? 'later' : 'now';
}

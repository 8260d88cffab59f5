/** The answer to escalating an incident or a warning by hand. */
import { TrustMonitorError, type Escalated, type Uuid7 } from '@trustmonitor/protocol';
import { loadPeople } from '../../../alerting/on-call/people.ts';
import { isColleague } from '../../../alerting/on-call/unreached.ts';
import { escalateAlert, type EscalateResult } from '../../../alerting/routing/escalate.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import { OTHER_CHANNEL, type Reach } from '../../../platform/teams/index.ts';
import type { ApiContext } from '../../http/context.ts';

export const ESCALATE_SUMMARY = 'to the next step of its escalation now; an acknowledgement ends';

const NO_STEP = {
  why: 'is at the last step of its escalation',
  hint: 'Add a step or `repeat` to its route. Alerts below `error` escalate only by a route for their severity.',
};

const REFUSALS: Record<Exclude<EscalateResult['outcome'], 'escalated'>, typeof NO_STEP> = {
  last_step: NO_STEP,
  already_escalated: NO_STEP,
  resolved: { why: 'is resolved', hint: 'Only an open alert can be escalated.' },
  not_routed: { why: 'has not been routed yet', hint: 'Try again in a few seconds.' },
};

interface Asked {
  readonly kind: 'incident' | 'warning';
  readonly id: Uuid7;
  readonly peers?: readonly Uuid7[] | undefined;
  readonly actor: Actor;
  readonly reach: Reach;
}

/** Throws `alert.not_escalated`. */
export async function escalateByHand(
  { database, clock }: Pick<ApiContext, 'database' | 'clock'>,
  { reach, ...asked }: Asked,
): Promise<Escalated> {
  const result = await escalateAlert(database, { ...asked, atMs: clock() });
  if (result.outcome !== 'escalated') {
    const { why, hint } = REFUSALS[result.outcome];
    throw new TrustMonitorError('alert.not_escalated', `${asked.kind} ${asked.id} ${why}`, {
      hint,
    });
  }
  const colleagues = (await loadPeople(database)).filter((one) => isColleague(reach, one));
  const names = result.channels.map((channel) => {
    const owner = colleagues.find(({ channels }) => channels.some(({ id }) => id === channel));
    return owner?.name ?? (reach.hasChannel(channel) ? channel : OTHER_CHANNEL);
  });
  return { to: [...new Set(names)] };
}

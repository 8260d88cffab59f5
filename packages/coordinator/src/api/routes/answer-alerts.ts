/** Applies a verb to the alert in a request's path. The routes of alerts, incidents and warnings all come here. */
import {
  readAckInput,
  TrustMonitorError,
  type Escalated,
  type ActReview,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { withPeers, type Alert, type AlertStore } from '../../notifying/alerts/alert.ts';
import { keepWithin } from '../../notifying/alerts/rights.ts';
import { inEitherStore } from '../../notifying/alerts/stores.ts';
import { acknowledge, escalate, unacknowledge } from '../../notifying/alerts/verbs.ts';
import { isColleague } from '../../recipients/on-call/unreached.ts';
import { storedAlerts } from '../../notifying/routing/stored-alerts.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import { OTHER_CHANNEL } from '../../platform/teams/index.ts';
import { outOfReach, reachIn } from '../http/access/teams.ts';
import type { ApiContext } from '../http/context.ts';
import { stopHolding } from '../../platform/store/held-commit.ts';
import { NOT_REHEARSED } from '../http/act-review.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';
import { describeAlert } from '../../notifying/alerts/kinds.ts';

/** The options of a route that answers an alert. */
export const ANSWERING = {
  scope: 'incidents:write',
  teams: 'filtered',
  config: { outlivesDatabase: true, ...NOT_REHEARSED },
} as const;

/** The options of such a route of incidents or warnings. */
export const DEPRECATED_ANSWERING = {
  ...ANSWERING,
  deprecated: true,
  description:
    'Use the same route under `/v1/alerts`, with the same id. That also acts on the incident group, unless `group` is false.',
} as const;

export const ESCALATE_SUMMARY = 'to the next step of its escalation now; an acknowledgement ends';

const NO_STEP = {
  why: 'is at the last step of its escalation',
  hint: 'Add a step or `repeat` to its route. Alerts below `error` escalate only by a route for their severity. A held alert follows the one that covers it.',
};

const REFUSALS = {
  last_step: NO_STEP,
  already_escalated: NO_STEP,
  resolved: { why: 'is resolved', hint: 'Only an open alert can be escalated.' },
  not_routed: { why: 'has not been routed yet', hint: 'Try again in a few seconds.' },
};

export function openAlertStores({ database, alertsInMemory: memory }: ApiContext) {
  return { stored: storedAlerts(database, () => memory.catchUp()), memory };
}

type Request = Pick<FastifyRequest, 'token' | 'actor'> & { readonly params: { id: string } };

export class Answers {
  readonly #context: ApiContext;
  readonly #noun: 'alert' | 'incident' | 'warning';

  constructor(context: ApiContext, noun: 'alert' | 'incident' | 'warning') {
    this.#context = context;
    this.#noun = noun;
  }

  /** `work` gets the alert, and with `group` its peers. Throws `not_found`, also for another team's. */
  withAlert<T>(
    request: Request,
    group: boolean | undefined,
    work: (store: AlertStore, alerts: [Alert, ...Alert[]]) => Promise<T>,
  ): Promise<T> {
    const [{ id }, reach, noun] = [request.params, reachIn(request), this.#noun];
    return inEitherStore(openAlertStores(this.#context), [id], async (store) => {
      const [alert] = await keepWithin(store, await store.find('id', [id]), reach);
      if (alert === undefined || (noun !== 'alert' && alert.id === id && !(noun in alert.message)))
        throw reach.isLimited ? outOfReach(noun, id) : notFound(`${noun} ${id}`);
      const peers = group === true ? (await withPeers(store, [alert])).slice(1) : [];
      return work(store, [alert, ...(await keepWithin(store, peers, reach))]);
    });
  }

  /** `show` gets the alert as it is afterwards. */
  acknowledge<T>(
    request: Request,
    input: Parameters<typeof readAckInput>[0],
    show: (alert: Alert, store: AlertStore) => Promise<T>,
  ): Promise<T> {
    const ack = { ...readAckInput(input), ...this.#sign(request), isForGroup: input.group };
    return this.withAlert(request, input.group, async (store, alerts) => {
      // A commit that fails must hand it to memory.
      await stopHolding();
      await acknowledge(store, alerts, ack);
      const [after = alerts[0]] = await store.find('id', [alerts[0].id]);
      return show(after, store);
    });
  }

  reviewUnacknowledging(request: Request): Promise<ActReview> {
    return this.withAlert(request, false, (_store, [alert]) =>
      Promise.resolve(
        describeAct('Unacknowledge', this.#noun, `“${describeAlert(alert).title}”`, [
          'Its escalation starts again.',
        ]),
      ),
    );
  }

  unacknowledge(request: Request, group?: boolean): Promise<void> {
    const by = this.#sign(request);
    return this.withAlert(request, group, (store, alerts) => unacknowledge(store, alerts, by));
  }

  /** Throws `alert.not_escalated`. */
  escalate(request: Request, group?: boolean): Promise<Escalated> {
    const [by, reach] = [this.#sign(request), reachIn(request)];
    return this.withAlert(request, group, async (store, alerts) => {
      const { people } = await store.readRouting([], by.atMs);
      const { outcome, channels } = await escalate(store, alerts, by);
      if (outcome !== 'escalated') {
        const { why, hint } = REFUSALS[outcome];
        const message = `${this.#noun} ${request.params.id} ${why}`;
        throw new TrustMonitorError('alert.not_escalated', message, { hint });
      }
      const colleagues = people.filter((one) => isColleague(reach, one));
      const names = channels.map((channel) => {
        const owner = colleagues.find((one) => one.channels.some(({ id }) => id === channel));
        return owner?.name ?? (reach.hasChannel(channel) ? channel : OTHER_CHANNEL);
      });
      return { to: [...new Set(names)] };
    });
  }

  #sign({ actor }: Request) {
    return { actor, atMs: this.#context.clock() };
  }
}

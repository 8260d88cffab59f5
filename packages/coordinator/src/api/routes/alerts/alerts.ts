/** The one list of alerts, and their verbs. All but the resolved ones work without the database. */
import {
  AlertAckInput,
  AlertDetail,
  AlertResource,
  Escalated,
  FiringAlert,
  PageOf,
  PageQuery,
  SloId,
  Slug,
  Strict,
  Uuid7,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { isOpen } from '../../../notifying/alerts/alert.ts';
import { keepWithin } from '../../../notifying/alerts/rights.ts';
import { inEitherStore } from '../../../notifying/alerts/stores.ts';
import { nameAcknowledger } from '../../../messages/story-facts.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { BY_UUID, TimeRange, paginate, requireOrder } from '../../http/pagination.ts';
import { ANSWERING, Answers, ESCALATE_SUMMARY, openAlertStores } from '../answer-alerts.ts';
import { withOutages } from './outages.ts';
import { findRecord, loadAlertDetail, loadAlertPage } from './show.ts';

const READING = { ...ANSWERING, scope: 'incidents:read' } as const;
const Path = Strict({ id: Uuid7 });
const GroupQuery = Strict({ group: AlertAckInput.properties.group });
const ListQuery = Strict({
  ...PageQuery.properties,
  state: Type.Optional(Type.Enum(['open', 'resolved'], { default: 'open' })),
  monitor: Type.Optional(Slug),
  source: Type.Optional(Slug),
  slo: Type.Optional(SloId),
  ...TimeRange('Began'),
  severity: Type.Optional(
    Type.Array(AlertResource.properties.severity, {
      maxItems: 4,
      description: 'Repeat to match any of several.',
    }),
  ),
});

export function alertRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'alerts');
  api.get('/v1/alerts', {
    ...READING,
    summary: 'List alerts of every kind, the urgent first, with who knows and what happens next',
    querystring: ListQuery,
    response: { 200: PageOf(AlertResource) },
    handler(request) {
      requireOrder(request.query);
      const { state = 'open' } = request.query;
      const query = { ...request.query, state, reach: reachIn(request), atMs: context.clock() };
      const stores = openAlertStores(context);
      if (state === 'resolved')
        return loadAlertPage(stores.stored, query).then((page) =>
          withOutages(context.database, page, query.atMs),
        );
      if (stores.memory.isRouting) return loadAlertPage(stores.memory, query);
      return inEitherStore(stores, [], (store) => loadAlertPage(store, query));
    },
  });

  api.get('/v1/alerts/:id', {
    ...READING,
    summary: 'Show an alert, and who was notified',
    params: Path,
    response: { 200: AlertDetail },
    handler: (request) =>
      new Answers(context, 'alert').withAlert(request, false, (store, [alert]) =>
        loadAlertDetail(store, alert, { reach: reachIn(request), atMs: context.clock() }),
      ),
  });
}

export function alertAnswerRoutes(app: Router, context: ApiContext): void {
  const [api, answers] = [endpoints(app, 'alerts'), new Answers(context, 'alert')];
  api.post('/v1/alerts/:id/ack', {
    ...ANSWERING,
    summary:
      'Acknowledge an alert until it gets worse, or `for` (default: the `ackTimeout` of its route) ' +
      'has passed. Only an acknowledgement with `for` replaces another',
    params: Path,
    body: AlertAckInput,
    response: { 200: AlertDetail },
    handler: (request) =>
      answers.acknowledge(request, { group: true, ...request.body }, (alert, store) =>
        loadAlertDetail(store, alert, { reach: reachIn(request), atMs: context.clock() }),
      ),
  });

  api.delete('/v1/alerts/:id/ack', {
    ...ANSWERING,
    summary: 'Unacknowledge an alert, which starts its escalation again',
    params: Path,
    querystring: GroupQuery,
    review: (request) => answers.reviewUnacknowledging(request),
    handler: (request) => answers.unacknowledge(request, request.query.group ?? true),
  });

  api.post('/v1/alerts/:id/escalate', {
    ...ANSWERING,
    summary: `Pass an alert on ${ESCALATE_SUMMARY}`,
    params: Path,
    querystring: GroupQuery,
    response: { 200: Escalated },
    handler: (request) => answers.escalate(request, request.query.group ?? true),
  });
}

export function firingAlertRoutes(app: Router, { alertsInMemory: memory }: ApiContext): void {
  endpoints(app, 'incidents').get('/v1/firing-alerts', {
    ...READING,
    summary: 'List the open incidents and warnings in memory, newest first',
    deprecated: true,
    description: 'Use `/v1/alerts`, which also answers without the database.',
    querystring: PageQuery,
    response: { 200: PageOf(FiringAlert) },
    async handler(request) {
      const reach = reachIn(request);
      const known = await keepWithin(memory, await memory.list(), reach);
      const all = known.filter(isOpen).flatMap((alert) => {
        const { id, facts, message, ack } = alert;
        const [kind, { summary, since }] = [findRecord(alert), message];
        const [monitor, acknowledgedBy] = [facts.monitor?.id ?? null, ack && nameAcknowledger(ack)];
        return kind === null ? [] : { kind, id, monitor, summary, since, acknowledgedBy };
      });
      all.sort((a, b) => (a.id < b.id ? 1 : -1));
      return paginate(request.query, BY_UUID, (before, limit) =>
        Promise.resolve(all.filter(({ id }) => before === null || id < before).slice(0, limit)),
      );
    },
  });
}

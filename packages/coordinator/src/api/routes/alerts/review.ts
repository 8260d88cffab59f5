/** The review of a period, and the alerts behind each of its figures. */
import {
  AlertReview,
  DAY_MS,
  PageOf,
  PageQuery,
  REVIEW_CSV,
  RequestTime,
  ReviewFigure,
  ReviewedAlert,
  Strict,
  Timezone,
  requireTimezone,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type, { type Static } from 'typebox';
import { listBehind, showBehind } from '../../../notifying/review/behind-figure.ts';
import { keepPeriod, loadReview } from '../../../notifying/review/review.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { FormatQuery, jsonOrCsv, sendCsv } from '../../http/csv.ts';
import { endpoints } from '../../http/endpoints.ts';
import { BY_UUID, instantOf, limitOf, pageOf, readCursor } from '../../http/pagination.ts';

const READING = { config: { isLong: true }, scope: 'incidents:read', teams: 'filtered' } as const;

const PeriodQuery = Strict({
  from: Type.Optional(RequestTime('Start of the period. Default: 30 days before its end.')),
  to: Type.Optional(RequestTime('End of the period, exclusive. Default: now.')),
  timezone: Type.Optional(
    Type.With(Timezone, { description: 'For recipients who have no time zone. Default: UTC.' }),
  ),
});

const ReviewQuery = Strict({
  ...PeriodQuery.properties,
  ...FormatQuery,
  by: Type.Optional(Type.Enum(['monitor', 'person'], { description: 'Default: `monitor`.' })),
});

const RowId = (description: string) => Type.Optional(Type.String({ maxLength: 200, description }));

const FigureQuery = Strict({
  ...PeriodQuery.properties,
  ...PageQuery.properties,
  figure: Type.Optional(Type.With(ReviewFigure, { description: 'Default: `pages`.' })),
  subject: RowId('The id of a row by monitor.'),
  recipient: RowId('The id of a row by person.'),
  weekday: Type.Optional(Type.Integer({ minimum: 0, maximum: 6, description: 'Monday is 0.' })),
  hour: Type.Optional(Type.Integer({ minimum: 0, maximum: 23 })),
});

export function alertReviewRoutes(app: Router, { reader, clock, settings }: ApiContext): void {
  const readAsked = (request: FastifyRequest, query: Static<typeof PeriodQuery>) => {
    const [nowMs, { timezone: usualZone = 'UTC' }] = [clock(), query];
    requireTimezone(usualZone, '/timezone');
    const toMs = Math.min(instantOf(query.to)?.getTime() ?? nowMs, nowMs);
    const fromMs = instantOf(query.from)?.getTime() ?? toMs - 30 * DAY_MS;
    if (fromMs >= toMs) throw invalidInput('/from', 'from must be before to, and in the past');
    const period = keepPeriod({ fromMs, toMs }, settings.retention, nowMs);
    return { ...period, reach: reachIn(request), nowMs, usualZone };
  };

  const api = endpoints(app, 'alerts');
  api.get('/v1/alert-review', {
    ...READING,
    operationId: 'getAlertReview',
    summary: 'Count the pages of a period, by monitor or by person',
    querystring: ReviewQuery,
    response: { 200: jsonOrCsv(AlertReview) },
    async handler(request, reply) {
      const { by = 'monitor', format } = request.query;
      const review = await loadReview(reader, { ...readAsked(request, request.query), by });
      return format === 'csv' ? sendCsv(reply, `pages-by-${by}`, REVIEW_CSV, review.data) : review;
    },
  });

  api.get('/v1/alert-review/alerts', {
    ...READING,
    operationId: 'listReviewedAlerts',
    summary: 'List the alerts behind a figure of the review, newest first',
    querystring: FigureQuery,
    response: { 200: PageOf(ReviewedAlert) },
    async handler(request) {
      const { query } = request;
      const [asked, before] = [
        readAsked(request, query),
        readCursor(query.cursor, BY_UUID.pattern),
      ];
      const all = await listBehind(reader, { figure: 'pages', ...query, ...asked });
      const rest = all.filter(({ id }) => before === null || id < before);
      const { data, nextCursor } = pageOf(rest, limitOf(query), ({ id }) => id);
      return { data: await showBehind(reader, data, asked.nowMs), nextCursor, total: all.length };
    },
  });
}

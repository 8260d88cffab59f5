/**
 * Reviews every write that can change who is notified, or what refers to a monitor. Its transaction is wrapped: what the
 * route may change is read before and after its work, and compared once the locks are released. The response then
 * names the gaps that it has opened. With `Prefer: handling=strict` they are compared before the commit,
 * and refuse it. With `Prefer: gaps-confirmed` they are recorded in that commit, so that they send no notice.
 *
 * A plan may not write, so it is reviewed by laying its file over the stored settings instead.
 */
import {
  CONFIRM_GAPS,
  GAPS_HEADER,
  REFUSE_GAPS,
  TrustMonitorError,
  describeGap,
  isReferenceGap,
  monitorIdOf,
  type GapResource,
  type MonitorInput,
} from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest, RouteOptions } from 'fastify';
import { gatherGaps } from '../../notifying/coverage/gaps.ts';
import { recordConfirmed } from '../../notifying/self-monitoring/notices/paging-gaps.ts';
import { showLosses } from '../../manage/references/loss.ts';
import {
  readAfter,
  readBefore,
  reviewEdit,
  type Changes,
  type Review as Reviewed,
  type Side,
} from '../../manage/references/review.ts';
import { AsyncScope } from '../../platform/runtime/async-scope.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { Reach, reachOf } from '../../platform/teams/index.ts';
import type { ApiContext } from './context.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Default: the settings, for a write that needs `channels:write` or `admin`. Null: nothing. */
    readonly changes?: (request: FastifyRequest) => Changes | null;
  }
}

export const CHANGES_SETTINGS = { changes: (): Changes => ({ monitors: [], settings: true }) };
export const CHANGES_TEAMS = {
  changes: (): Changes => ({ monitors: null, settings: true, referrers: true }),
};
export const CHANGES_SLO = {
  changes: (): Changes => ({ monitors: [], settings: true, referrers: true }),
};
export const CHANGES_REFERRER = {
  changes: (): Changes => ({ monitors: [], settings: false, referrers: true }),
};
export const CHANGES_MONITOR = {
  changes: ({ params, body }: FastifyRequest): Changes => ({
    monitors: [(params as { id?: string }).id ?? monitorIdOf(body as MonitorInput)],
    settings: false,
  }),
};

/** Proxies refuse responses whose headers exceed 4 kB. */
const MAX_HEADER_CHARS = 1_500;

interface Review {
  readonly changes: Changes;
  /** Runs before the commit. Throws if the change may not be committed. */
  readonly check: ((tx: Queryable, before: Side, after: Side) => Promise<void>) | null;
  before?: Side;
  after?: Side;
}

export class GapReview {
  readonly #scope = new AsyncScope<Review>();
  readonly #deps: Pick<ApiContext, 'database' | 'clock' | 'log'>;
  /** For the routes, in place of the plain one. */
  readonly database: Database;

  constructor(deps: Pick<ApiContext, 'database' | 'clock' | 'log'>) {
    this.#deps = deps;
    this.database = { ...deps.database, transaction: (work) => this.#transaction(work) };
  }

  /** Call before routes are added. */
  install(app: FastifyInstance): void {
    app.addHook('onRoute', (route) => {
      const findChanges = route.config?.changes ?? changesByScope(route);
      if (findChanges === null) return;
      const { handler } = route;
      route.handler = async (request, reply) => {
        const changes = findChanges(request);
        if (changes === null) return handler.call(app, request, reply);
        const check: Review['check'] = (...sides) => this.#settleGaps(request, ...sides);
        const isAsked = refusesGaps(request) || confirmsGaps(request);
        const review: Review = { changes, check: isAsked ? check : null };
        reviews.set(request, review);
        return this.#scope.run(review, () => handler.call(app, request, reply));
      };
      route.onSend = [
        async (request, reply, payload) => {
          const gaps = reply.statusCode < 300 ? await this.#listOpened(request) : [];
          if (gaps.length > 0) reply.header(GAPS_HEADER, toHeader(gaps));
          return payload;
        },
        ...[route.onSend ?? []].flat(),
      ];
    });
  }

  async #transaction<T>(work: (tx: Queryable) => Promise<T>): Promise<T> {
    const { database } = this.#deps;
    const review = this.#scope.current;
    if (review === undefined) return database.transaction(work);
    const { value, ...sides } = await database.transaction(async (tx) => {
      const before = review.before ?? (await readBefore(tx, review.changes));
      const result = await work(tx);
      const after = await readAfter(tx, review.changes, before);
      await review.check?.(tx, before, after);
      return { value: result, before, after };
    });
    Object.assign(review, sides);
    return value;
  }

  async #settleGaps(request: FastifyRequest, tx: Queryable, before: Side, after: Side) {
    const { opened, losses } = await reviewEdit(tx, before, after, this.#deps.clock());
    if (!refusesGaps(request)) return recordConfirmed(tx, opened, this.#deps.clock());
    const asked = opened.filter(
      ({ isOfNew, problem }) => !isOfNew || problem.kind === 'unknown_escalation',
    );
    requireNoGaps(request, { opened: asked, losses: losses.filter(({ isMeant }) => !isMeant) });
  }

  /** The change is committed, so a fault here must not make it look refused. */
  async #listOpened(request: FastifyRequest): Promise<GapResource[]> {
    const { database, clock, log } = this.#deps;
    const { before, after } = reviews.get(request) ?? {};
    if (before === undefined || after === undefined) return [];
    try {
      const { opened, losses } = await reviewEdit(database, before, after, clock());
      return showTo(request, { opened, losses: [...(notes.get(request) ?? []), ...losses] });
    } catch (error) {
      log.warn({ err: error }, 'cannot tell whether a change has caused a paging problem');
      return [];
    }
  }
}

const reviews = new WeakMap<FastifyRequest, Review>();
const notes = new WeakMap<FastifyRequest, Reviewed['losses']>();

/** Adds to the response what no comparison shows. */
export function addToReview(request: FastifyRequest, losses: Reviewed['losses']): void {
  notes.set(request, losses);
}

export const refusesGaps = ({ headers }: Pick<FastifyRequest, 'headers'>): boolean =>
  String(headers['prefer']).includes(REFUSE_GAPS);

export const confirmsGaps = ({ headers }: Pick<FastifyRequest, 'headers'>): boolean =>
  String(headers['prefer']).includes(CONFIRM_GAPS);

/** Throws `gap.opened`, with a sentence for each. */
export function requireNoGaps(
  request: Pick<FastifyRequest, 'headers' | 'token'>,
  { opened, losses }: Reviewed,
): void {
  const refusesLosses = String(request.headers['prefer']).includes('refuse-losses');
  const gaps = showTo(request, { opened, losses: refusesLosses ? losses : [] });
  if (gaps.length === 0) return;
  const sentences = gaps.map(describeGap);
  throw new TrustMonitorError('gap.opened', `after this change: ${sentences.join('; ')}`, {
    fields: sentences.map((detail) => ({ pointer: '', detail })),
    hint: 'Nothing was changed. To make the change anyway, repeat it without the Prefer header.',
  });
}

function changesByScope({ method, config }: RouteOptions) {
  const isWrite = !['GET', 'HEAD'].includes(String(method));
  const isOfSettings = config?.scope === 'channels:write' || config?.scope === 'admin';
  return isWrite && isOfSettings ? CHANGES_SETTINGS.changes : null;
}

/** A token that may only write monitors learns of their gaps too, but not of people and channels. */
export function showTo(
  { token }: Pick<FastifyRequest, 'token'>,
  { opened, losses }: Reviewed,
): GapResource[] {
  if (token === null) return [];
  const listed = reachOf(token, 'channels:read');
  const reach = listed ?? reachOf(token, 'monitors:read');
  if (reach === null) return [];
  return [
    ...gatherGaps(opened, { reach, seesNames: listed === Reach.ALL }),
    ...showLosses(losses, (scope) => reachOf(token, scope)),
  ];
}

function toHeader(gaps: readonly GapResource[]): string {
  const text = gaps.map((gap) => `${describeGap(gap)}.`).join(' ');
  const rest = gaps.some(isReferenceGap) ? `(${gaps.length} in all)` : 'GET /v1/gaps lists all.';
  let encoded = '';
  for (const char of text) {
    encoded += /[ -$&-~]/.test(char) ? char : encodeURIComponent(Buffer.from(char).toString());
    if (encoded.length > MAX_HEADER_CHARS) return `${encoded}... ${rest}`;
  }
  return encoded;
}

/**
 * `Prefer: review`: a route that takes something away changes nothing, and responds with what it would cost.
 *
 * The route's `review` words that. Its handler is also rehearsed: it runs up to its first commit, which is rolled back.
 * So nobody is asked about an action that is then refused, and the review has what `gap-review.ts` finds.
 */
import { TrustMonitorError, isTrustMonitorError, type ActReview } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AsyncScope } from '../../platform/runtime/async-scope.ts';
import type { Database } from '../../platform/store/database.ts';
import { isDryRun } from './dry-run.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Null if this request takes nothing away. It may only read. */
    readonly review?: (request: FastifyRequest) => Promise<ActReview | null> | ActReview | null;
    readonly isRehearsed?: false;
  }
}

/** For a handler that acts outside a transaction of the context's database. Its `review` must throw its refusals. */
export const NOT_REHEARSED = { isRehearsed: false } as const;

const asksFirst = ({ headers }: FastifyRequest): boolean =>
  String(headers['prefer'])
    .split(',')
    .some((one) => one.trim() === 'review');

export class ActReviews {
  /** Holds the error that ends the rehearsal. */
  readonly #rehearsal = new AsyncScope<Error>();
  /** For `GapReview`, which must compare before the rollback. */
  readonly database: Database;

  constructor(database: Database) {
    this.database = {
      ...database,
      transaction: (work) => {
        const end = this.#rehearsal.current;
        if (end === undefined) return database.transaction(work);
        return database.transaction((tx) => work(tx).then(() => Promise.reject(end)));
      },
    };
  }

  /** Call after `GapReview.install`, and before routes are added. */
  install(app: FastifyInstance): void {
    app.addHook('onRoute', (route) => {
      const [{ handler }, { review, isRehearsed = true } = {}] = [route, route.config];
      if (review === undefined) return;
      route.handler = async (request, reply) => {
        const handle = () => handler.call(app, request, reply);
        if (!asksFirst(request) || isDryRun(request)) return handle();
        const rehearse = async () => (isRehearsed ? this.#rehearse(handle) : []);
        const described = await Promise.try(review, request).catch(async (error: unknown) => {
          // The handler's refusal goes first, because it knows what the caller may learn.
          await rehearse();
          throw error;
        });
        if (described === null) return handle();
        throw requireConfirmation(described, await rehearse());
      };
    });
  }

  /** Returns a sentence for each gap that the handler would open. */
  async #rehearse(handle: () => unknown): Promise<string[]> {
    const end = new Error('the rehearsal is over');
    try {
      await this.#rehearsal.run(end, handle);
    } catch (error) {
      if (error === end) return [];
      if (!isTrustMonitorError(error, 'gap.opened')) throw error;
      return error.fields.map(({ detail }) => `${detail}.`);
    }
    throw new Error('a rehearsed handler has ended without a transaction');
  }
}

function requireConfirmation(review: ActReview, gaps: readonly string[]): TrustMonitorError {
  const consequences = [...review.consequences, ...gaps];
  return new TrustMonitorError('review.required', [review.question, ...consequences].join(' '), {
    review: { ...review, consequences },
    hint: 'Nothing was changed. To confirm, repeat the request with "Prefer: gaps-confirmed".',
  });
}

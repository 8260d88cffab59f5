/** `?dryRun=true`: a write does all its work, and its transaction is rolled back. `ignored.ts` refuses it elsewhere. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import Type from 'typebox';
import { AsyncScope } from '../../platform/runtime/async-scope.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';

/** A route that declares it must write only in transactions, and tell no running part. */
export const DryRunQuery = {
  dryRun: Type.Optional(
    Type.Boolean({ description: 'Respond as the write would, and change nothing.' }),
  ),
};

/** Valid once the query has been validated. */
export const isDryRun = ({ query }: Pick<FastifyRequest, 'query'>): boolean =>
  (query as { dryRun?: unknown }).dryRun === true;

/** Call before routes are added. Returns the database for them. */
export function installDryRuns(app: FastifyInstance, database: Database): Database {
  const scope = new AsyncScope<true>();
  app.addHook('onRoute', (route) => {
    const [{ handler }, query] = [route, route.schema?.querystring];
    if (!Type.IsObject(query) || !('dryRun' in query.properties)) return;
    route.handler = (request, reply) => {
      const handle = () => handler.call(app, request, reply);
      return isDryRun(request) ? scope.run(true, handle) : handle();
    };
  });
  return {
    ...database,
    transaction: (work) => (scope.current ? rollBack(database, work) : database.transaction(work)),
  };
}

async function rollBack<T>(database: Database, work: (tx: Queryable) => Promise<T>): Promise<T> {
  const end = new Error('the dry run is over');
  try {
    return await database.transaction(async (tx) => {
      end.cause = await work(tx);
      throw end;
    });
  } catch (error) {
    if (error !== end) throw error;
    return end.cause as T;
  }
}

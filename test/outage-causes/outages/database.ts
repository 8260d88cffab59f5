/** PostgreSQL really fails, and the application passes on its driver's error in one of the common formats. */
import type { Answer } from '../support/site.ts';
import type { Outage, Stage } from '../support/stage.ts';

type Format = (message: string) => Answer;

const plain: Format = () => [503, { db: 'down', cache: 'ok' }];
const spring: Format = (error) => [
  503,
  {
    status: 'DOWN',
    components: { db: { status: 'DOWN', details: { error } }, redis: { status: 'UP' } },
  },
];
const aspNet: Format = (description) => [
  503,
  { status: 'Unhealthy', entries: { npgsql: { status: 'Unhealthy', description } } },
];
const healthJson: Format = (output) => [
  503,
  { status: 'fail', checks: { 'postgres:write': [{ status: 'fail', output }] } },
];
const wordPress: Format = () => [500, '<h1>Error establishing a database connection</h1>'];
const raw: Format = (error) => [500, { error }];

const cut = ({ database }: Stage): void => database.link.down();
const sql =
  (statement: string) =>
  ({ database }: Stage) =>
    database.admin.query(statement.replace('$name', database.name));

const outage = (
  id: string,
  format: Format,
  begin: Outage['begin'],
  prepare?: Outage['prepare'],
): Outage => ({
  id,
  truth: /^the database$/,
  begin,
  prepare: (stage) => Promise.all([stage.useDatabase(format), prepare?.(stage)]),
});

export const DATABASE: readonly Outage[] = [
  outage('db-gone', plain, cut),
  outage('db-gone-page', wordPress, cut),
  outage('db-gone-journey', plain, cut, (stage) => stage.visit('www', 'api')),
  outage('db-silent', spring, ({ database }) =>
    database.link.inject({ timeout: { timeoutMs: 0 } }),
  ),
  outage('db-locked-by-migration', spring, sql('begin; lock table $name'), (stage) =>
    stage.deploy(),
  ),
  outage('db-login-revoked', aspNet, sql('alter role $name nologin')),
  outage(
    'db-read-only',
    healthJson,
    sql('alter role $name set default_transaction_read_only = on'),
  ),
  outage('db-out-of-connections', raw, sql('alter role $name connection limit 0')),
  { ...outage('db-gone-without-a-word', () => [500, ''], cut), isHidden: true },
];

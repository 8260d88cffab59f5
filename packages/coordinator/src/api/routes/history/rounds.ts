/** Rounds and the raw votes in them. */
import { describeAddresses } from '@trustmonitor/alerting';
import {
  PageOf,
  PageQuery,
  RoundDetail,
  RoundResource,
  Slug,
  Strict,
  TrustMonitorError,
  Uuid7,
  formatTimestamp,
  traceIdOf,
  uuid7Time,
  type CheckDefinition,
  type Result,
  type Warning,
} from '@trustmonitor/protocol';
import { firstKeptMs } from '../../../history/retention/drop-expired.ts';
import { selectFirstMonitorAt, selectMonitor } from '../../../platform/store/monitors.ts';
import {
  selectResults,
  selectRound,
  selectRoundPage,
  selectWarnings,
  type StoredRound,
  type StoredWarnings,
} from '../../../platform/store/rounds/index.ts';
import { votesIn } from '../../../messages/incident-details.ts';
import { fillTraceUrl } from '../../../messages/links.ts';
import { findFailingAddresses, tallyResults } from '../../../messages/sightings.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate, BY_UUID, TimeRange, timeRangeOf } from '../../http/pagination.ts';
import { notFound } from '../../../platform/runtime/input-errors.ts';
import { requireMonitor } from '../../../manage/monitors/change.ts';
import { ofMonitor, ofOwner } from '../../http/access/teams.ts';

const ListQuery = Strict({ ...PageQuery.properties, ...TimeRange('Opened') });

export function roundRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'rounds');
  const { database, settings } = context;
  api.get('/v1/monitors/:id/rounds', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'List the rounds of a monitor, newest first',
    params: Strict({ id: Slug }),
    querystring: ListQuery,
    response: { 200: PageOf(RoundResource) },
    handler: async ({ params, query }) => {
      const { check } = (await requireMonitor(database, params.id)).definition;
      return paginate(query, BY_UUID, async (before, limit) => {
        const filter = { before, ...timeRangeOf(query) };
        const rows = await selectRoundPage(database, params.id, filter, limit);
        const ids = rows.map(({ id }) => id);
        const warnings = await selectWarnings(database, ids);
        const mixed = rows.filter((row) => mayHaveCulprit(row, warnings)).map(({ id }) => id);
        const results = mixed.length === 0 ? [] : await selectResults(database, mixed);
        return rows.map((row) => ({
          ...showRound(row, warnings, settings.traceUrlTemplate),
          ...showCulprit(votesIn(results, row.id), check),
        }));
      });
    },
  });

  api.get('/v1/rounds/:id', {
    scope: 'monitors:read',
    teams: ofOwner('round', async (db, id) => (await selectRound(db, id))?.monitor),
    summary: 'Show a round with all its signed results',
    params: Strict({ id: Uuid7 }),
    response: { 200: RoundDetail },
    handler: async ({ params }) => {
      const round = await selectRound(database, params.id);
      if (round === null) throw await absence(params.id, context);
      const results = await selectResults(database, [round.id]);
      const warnings = await selectWarnings(database, [round.id]);
      const monitor = mayHaveCulprit(round, warnings)
        ? await selectMonitor(database, round.monitor)
        : null;
      return {
        ...showRound(round, warnings, settings.traceUrlTemplate),
        ...(monitor && showCulprit(votesIn(results, round.id), monitor.definition.check)),
        results: results.map(({ result, counted, batch, index, receivedAtMs }) => ({
          result,
          counted,
          batch,
          index,
          receivedAt: formatTimestamp(receivedAtMs),
        })),
      };
    },
  });
}

/** Distinguishes a round that may have expired from one that never existed. */
async function absence(
  id: Uuid7,
  { database, settings, clock }: ApiContext,
): Promise<TrustMonitorError> {
  const createdAtMs = uuid7Time(id);
  const firstAt = await selectFirstMonitorAt(database);
  const isAfterInstall = firstAt !== null && createdAtMs >= firstAt.getTime();
  const { rawDays } = settings.retention;
  if (!isAfterInstall || createdAtMs >= firstKeptMs(clock(), rawDays)) {
    return notFound(`closed round ${id}`);
  }
  const day = formatTimestamp(createdAtMs).slice(0, 10);
  return new TrustMonitorError('gone', `round ${id} has expired, like all rounds of ${day}`, {
    hint: `Rounds are kept for ${rawDays} days (TM_RETENTION_RAW_DAYS), or permanently as evidence of an incident.`,
  });
}

/** Whether the round has seen both a failure and a success. */
function mayHaveCulprit(
  { id, verdict, votes }: StoredRound,
  all: readonly StoredWarnings[],
): boolean {
  if (verdict === 'down') return votes.some(({ vote }) => vote === 'up');
  const warnings = all.flatMap((one) => (one.round === id ? one.warnings : []));
  return verdict === 'partial' || warnings.some(({ code }) => code === 'address_failed');
}

function showCulprit(
  votes: readonly Result[],
  check: CheckDefinition,
): Pick<RoundResource, 'culprit'> {
  const addresses = findFailingAddresses(tallyResults(undefined, votes, check));
  return addresses === undefined ? {} : { culprit: describeAddresses(addresses) };
}

function showRound(
  round: StoredRound,
  warnings: readonly StoredWarnings[],
  traceUrlTemplate: string | null,
): RoundResource {
  const warningsIn = (region: string): Warning[] =>
    warnings
      .filter((one) => one.round === round.id && one.region === region)
      .flatMap((one) => one.warnings);
  return {
    id: round.id,
    monitor: round.monitor,
    revision: round.revision,
    traceId: traceIdOf(round.id),
    traceUrl: fillTraceUrl(traceUrlTemplate, traceIdOf(round.id)),
    openedAt: formatTimestamp(round.openedAtMs),
    closedAt: formatTimestamp(round.closedAtMs),
    verdict: round.verdict,
    required: round.required,
    members: [...round.members],
    votes: round.votes.map(({ region, agent, vote, slow }) => ({
      region,
      agent,
      vote,
      slow,
      warnings: warningsIn(region),
    })),
  };
}

/** Says which earlier versions the caller could not restore, so that none of them is offered. */
import {
  ERROR_CATALOGUE,
  MONITOR_KIND,
  inputParserOf,
  isTrustMonitorError,
  type ChangeResource,
} from '@trustmonitor/protocol';
import {
  requireNoFaults,
  selectOne,
  validateOne,
  type Run,
} from '../../platform/resources/index.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { faultyDependencies } from '../../notifying/routing/dependencies.ts';
import { RESOURCES } from '../apply/plan.ts';
import type { PreparedMonitor } from '../monitors/monitor-secrets.ts';
import type { Subject } from './changes.ts';

/** Asks what a PUT of each version would ask, without its locks. */
export async function addObstacles(
  db: Queryable,
  { kind, id }: Subject,
  changes: readonly ChangeResource[],
  given: Run,
): Promise<ChangeResource[]> {
  const resource = RESOURCES.find((one) => one.kind === kind);
  if (resource === undefined || changes.every(({ spec }) => spec === null)) return [...changes];
  const stored = await selectOne(db, resource, id);
  const run = { ...given, channels: await selectChannels(db) };
  const parser = inputParserOf(kind.input);
  const validate = async (spec: object): Promise<void> => {
    const input = parser.parse(kind.isSingle ? spec : { ...spec, id }, `the ${kind.singular}`);
    const writing = { item: resource.prepare(input, run), stored };
    if (run.reach.isLimited) await resource.teams?.requireWithin(db, writing, run.reach);
    await validateOne(db, resource, { ...writing, id }, run);
    if (kind !== MONITOR_KIND) return;
    // A write checks these as it takes their lock.
    const written = [(writing.item as PreparedMonitor).definition];
    requireNoFaults(await faultyDependencies(db, { written, removed: [], reach: run.reach }));
  };
  const found: ChangeResource[] = [];
  for (const change of changes) {
    try {
      if (change.spec !== null) await validate(change.spec);
      found.push(change);
    } catch (error) {
      if (!isTrustMonitorError(error) || ERROR_CATALOGUE[error.code].http >= 500) throw error;
      found.push({ ...change, obstacle: error.message });
    }
  }
  return found;
}

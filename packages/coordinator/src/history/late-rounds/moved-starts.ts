/**
 * Release 0.10.0 could sign an incident again from late results that began after its first signed failure. The log then
 * shows a failure that no incident covers. A note in the incident's chain states its true start, and the audit accepts that.
 */
import {
  findRestatement,
  formatTimestamp,
  type MovedStartsResource,
  type Uuid7,
} from '@trustmonitor/protocol';
import { requireNewestRing, type KeyRings } from '../../core/keys/keyrings.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { logSigned, signing } from '../../core/signing/documents.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { lockIncident } from '../../platform/store/incidents.ts';
import { selectRecords, selectReplacedOpenings } from '../../platform/store/records.ts';
import { findFirstFailureMs, readStatement } from './first-failure.ts';
import { signRestatement } from './redate.ts';

interface Deps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly reportKey: Pick<ReportKey, 'forRecords' | 'inForce'>;
  readonly clock: Clock;
}

/** Returns those that it has declared now. Repeating it changes nothing. Throws `key.invalid`. */
export async function declareMovedStarts(
  deps: Deps,
  actor: Actor,
): Promise<MovedStartsResource['declared']> {
  const firstFailures = new Map<Uuid7, number>();
  for (const opening of await selectReplacedOpenings(deps.database)) {
    const known = firstFailures.get(opening.incident) ?? Infinity;
    firstFailures.set(opening.incident, Math.min(known, findFirstFailureMs([opening])));
  }
  const declared: MovedStartsResource['declared'] = [];
  for (const some of partsOf([...firstFailures])) {
    for (const [incident, fromMs] of await listMoved(deps.database, new Map(some))) {
      const monitor = await declare(deps, incident, fromMs, actor);
      if (monitor !== null) declared.push({ incident, monitor, beganAt: formatTimestamp(fromMs) });
    }
  }
  return declared;
}

/** Those of the incidents whose records begin after the given failure, and say nothing of it. */
async function listMoved(db: Queryable, failures: ReadonlyMap<Uuid7, number>) {
  const all = await selectRecords(db, [...failures.keys()]);
  return [...failures].filter(([incident, fromMs]) => {
    const records = all.filter((one) => one.incident === incident);
    const stated = findRestatement(records.map((one) => readStatement(one).predicate));
    const statedMs = stated === undefined ? Infinity : Date.parse(stated.from);
    return records.length > 0 && fromMs < Math.min(statedMs, findFirstFailureMs(records));
  });
}

/** Returns the incident's monitor, or null if there was nothing to sign. */
function declare(deps: Deps, id: Uuid7, fromMs: number, actor: Actor): Promise<string | null> {
  const { reportKey, clock } = deps;
  return signing(deps, async (tx, ring) => {
    const incident = await lockIncident(tx, id);
    if (incident === null || (await listMoved(tx, new Map([[id, fromMs]]))).length === 0)
      return null;
    const signer = reportKey.inForce();
    const times = { fromMs, toMs: null, keepsOpen: incident.resolvedAtMs === null };
    const records = await signRestatement(tx, id, times, {
      ...reportKey.forRecords,
      ring,
      signer,
      clock,
    });
    if (records.length === 0) return null;
    const detail = { beganAt: formatTimestamp(fromMs) };
    await insertAudit(tx, { actor, action: 'incident.start_declared', subject: id, detail });
    await logSigned(tx, 'record', records, signer);
    await requireNewestRing(tx, ring);
    return incident.monitor;
  });
}

/**
 * Burn rate alerts are warnings. They keep their own message types and alert keys, and `slo/notify.ts` writes their
 * events. The event that resolves one also resolves its warning, by a trigger.
 */
import { isWorse } from '@trustmonitor/alerting';
import type { Selectable, Uuid7 } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { BURN } from '../../messages/as-warning.ts';
import { burnKey, commonOf } from '../../messages/facts.ts';
import { nameBurn, type SloMessage } from '../../messages/kinds/slo.ts';
import { selectOpenBurns, upsertWarnings, type StoredWarning } from './warnings-table.ts';

export interface OpenBurn {
  /** With its present figures. */
  readonly message: SloMessage;
  readonly members: readonly Selectable[];
}

/** Opens their warnings, or brings them up to date. Returns the ids by alert key. */
export async function reportBurns(
  tx: Queryable,
  burns: readonly OpenBurn[],
): Promise<Map<string, Uuid7>> {
  await lock(tx, 'warnings');
  const known = await selectOpenBurns(tx);
  const warnings = burns.map((one) => toWarning(one, known));
  await upsertWarnings(tx, warnings);
  return new Map(warnings.map(({ alertKey, id }) => [alertKey, id]));
}

function toWarning(
  { message, members }: OpenBurn,
  all: ReadonlyMap<string, StoredWarning>,
): StoredWarning {
  const { slo, sli, severity, since, at } = message;
  const key = burnKey(slo, sli);
  const known = all.get(key);
  const summary = nameBurn(message);
  return {
    id: known?.id ?? newRoundId(Date.parse(at)),
    kind: BURN,
    subject: key,
    alertKey: key,
    isShared: false,
    teams: commonOf(key, members).teams ?? [],
    severity,
    stage: 0,
    summary,
    reason: message.summary.replace(`${summary}: `, ''),
    advice: null,
    regions: [],
    openedAt: new Date(since),
    resolvedAt: null,
    resolution: null,
    // By the same rule as in the router.
    acknowledged:
      known === undefined || isWorse(severity, known.severity) ? null : known.acknowledged,
    inbound: null,
    slo,
    sloMonitors: members.map(({ id }) => id).toSorted(),
  };
}

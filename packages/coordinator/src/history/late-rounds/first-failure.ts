/** What an incident's signed records say of its start. */
import { parseStatement, payloadOf } from '@trustmonitor/evidence';
import { PAYLOAD_TYPES, type IncidentStatement } from '@trustmonitor/protocol';
import type { StoredRecord } from '../../platform/store/records.ts';

export const readStatement = ({ envelope }: StoredRecord): IncidentStatement =>
  parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record));

/** When the first round that opened an incident began. Infinity if these records have no opening. */
export function findFirstFailureMs(records: readonly StoredRecord[]): number {
  const openings = records.filter(({ step }) => step === 'open');
  const rounds = openings.flatMap((one) => readStatement(one).predicate.rounds);
  return Math.min(...rounds.map(({ openedAt }) => Date.parse(openedAt)));
}

/** Checks that the records form one complete, ordered chain. */
import type { IncidentPredicate } from '@trustmonitor/protocol';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import { countOf, type VerifiedRecord, type VerifiedRecords } from './record-signature.ts';

type RecordStep = IncidentPredicate['step'];

const NEXT_STEPS: Readonly<Record<RecordStep | 'start', readonly RecordStep[]>> = {
  start: ['open'],
  open: ['update', 'resolve', 'amend'],
  update: ['update', 'resolve', 'amend'],
  amend: ['update', 'resolve', 'amend'],
  resolve: ['amend'],
};

export function checkChain(records: VerifiedRecords, network: string): Checked<null> {
  const [first] = records;
  let previous: VerifiedRecord | null = null;
  for (const record of records) {
    requireLink(record, previous);
    requireSameIncident(record.predicate, first.predicate, network);
    requireResolution(record.predicate, previous?.predicate ?? null);
    requireRevision(record.predicate, previous?.predicate ?? null);
    requireReason(record.predicate);
    previous = record;
  }
  const steps = records.map(({ predicate }) => predicate.step).join(', ');
  return checked(null, `${countOf(records.length, 'record')}: ${steps}`);
}

function requireLink(record: VerifiedRecord, previous: VerifiedRecord | null): void {
  if (record.predicate.previous !== (previous?.digest ?? null)) {
    throw new CheckFailed(`the ${record.predicate.step} record does not follow the one before it`);
  }
}

function requireSameIncident(
  predicate: IncidentPredicate,
  first: IncidentPredicate,
  network: string,
): void {
  if (predicate.network !== network) {
    throw new CheckFailed(`a record is of network ${predicate.network}, not ${network}`);
  }
  for (const field of ['incident', 'monitor', 'openedAt'] as const) {
    if (predicate[field] !== first[field]) {
      throw new CheckFailed(`records disagree on ${field}: ${first[field]}, ${predicate[field]}`);
    }
  }
}

/** An edit during the incident makes a new revision, never an older one. */
function requireRevision(predicate: IncidentPredicate, previous: IncidentPredicate | null): void {
  if (previous !== null && predicate.revision < previous.revision) {
    throw new CheckFailed(`revision ${predicate.revision} comes after ${previous.revision}`);
  }
}

/** Exactly the `amend` records have a reason. */
function requireReason({ step, amendment }: IncidentPredicate): void {
  if ((step === 'amend') !== (amendment !== undefined)) {
    throw new CheckFailed(
      step === 'amend' ? 'an amend record gives no reason' : `the ${step} record has an amendment`,
    );
  }
}

/** Checks the order of steps. An incident ends with `resolve`, or with an `amend` at its own `recordedAt`. */
function requireResolution(
  { step, resolvedAt, recordedAt }: IncidentPredicate,
  previous: IncidentPredicate | null,
): void {
  const wasResolved = previous !== null && previous.resolvedAt !== null;
  const before = previous === null ? 'start' : wasResolved ? 'resolve' : previous.step;
  if (!NEXT_STEPS[before].includes(step)) {
    throw new CheckFailed(`a record of step ${step} cannot come after ${before}`);
  }
  const isClosedManually = step === 'amend' && resolvedAt === recordedAt;
  const isResolved = step === 'resolve' || wasResolved;
  if ((resolvedAt !== null) !== isResolved && !isClosedManually) {
    throw new CheckFailed(`the ${step} record has resolvedAt ${resolvedAt ?? 'null'}`);
  }
  if (wasResolved && resolvedAt !== previous.resolvedAt) {
    throw new CheckFailed(`records disagree on resolvedAt`);
  }
}
